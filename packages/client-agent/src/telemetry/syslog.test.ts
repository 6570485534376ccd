import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FakeClock } from '@lictor/base/testing';
import { LogHub } from '@lictor/telemetry';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createSyslogWriter, formatSyslogMessage } from './syslog.ts';

const LOCAL0 = 16;
const TIME_MS = new Date(2026, 2, 5, 7, 8, 9).getTime();

function messageOf(level: 'trace' | 'debug' | 'info' | 'warn' | 'error', json: boolean, text = 'up'): string {
  let message = '';
  const writer = { write: (line: string) => void (message = formatSyslogMessage(line, LOCAL0, TIME_MS, 42)), flush: () => undefined };
  new LogHub({ level: 'trace', json, writers: [writer], clock: new FakeClock() }).logger('agent')[level](text);
  return message;
}

describe('a message for syslog', () => {
  it.each([
    ['error', 131],
    ['warn', 132],
    ['info', 133],
    ['debug', 134],
    ['trace', 135],
  ] as const)('has the priority of the level %s, in text and in JSON', (level, priority) => {
    expect(messageOf(level, false)).toBe(`<${priority}>Mar  5 07:08:09 consul[42]: agent: up\n`);
    expect(messageOf(level, true)).toMatch(new RegExp(`^<${priority}>Mar  5 07:08:09 consul\\[42\\]: \\{"@level":"${level}".*\\}\\n$`));
  });

  it('is one line that fits a datagram', () => {
    const message = messageOf('info', false, `a\n<0>${'€'.repeat(100_000)}`);
    expect(message.indexOf('\n')).toBe(message.length - 1);
    expect(Buffer.byteLength(message)).toBeLessThan(200_000);
  });
});

describe.runIf(process.platform === 'linux' && isBuiltin('node:ffi'))('the writer for syslog', () => {
  it('takes the first path that has a daemon, also one with a stream socket', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'lictor-syslog-'));
    const daemon = createServer().listen(join(folder, 'stream'));
    onTestFinished(() => {
      daemon.close();
      rmSync(folder, { recursive: true, force: true });
    });
    await once(daemon, 'listening');
    const options = { facility: LOCAL0, sockets: [join(folder, 'none'), join(folder, 'stream')] };
    createSyslogWriter(options, new FakeClock(), { onFailed: () => undefined, onRecovered: () => undefined }).write('T [WARN]  low\n');
    const [socket] = (await once(daemon, 'connection')) as [Socket];
    expect(String((await once(socket, 'data'))[0])).toMatch(/^<132>.{15} consul\[\d+\]: low\n$/);
    socket.destroy();
  });
});
