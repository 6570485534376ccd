import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MemoryLogger } from '@lictor/base/testing';
import { afterAll, afterEach, beforeEach, describe, expect, it } from 'vitest';
import { notifyThrough } from './notifier.ts';
import { createNotifySocket, sendByFfi, sendBySystemdNotify } from './socket.ts';

describe('notifications to the service manager, by sd_notify(3),', () => {
  let sent: string[];
  let logger: MemoryLogger;
  const start = () => {
    sent = [];
    logger = new MemoryLogger();
    const service = notifyThrough({ send: async (message) => void sent.push(message) }, { logger, monotonicMicros: () => 42n });
    if (service === undefined) throw new Error('there is a socket');
    return service;
  };
  const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

  it('say once that the agent is ready', () => {
    const service = start();
    service.ready();
    service.ready();
    expect(sent).toEqual(['READY=1']);
  });

  it.each([
    ['succeeds', () => Promise.resolve()],
    ['fails', () => Promise.reject(new Error('bad file'))],
  ])('tell of a reload with its time, and that the agent is ready again when it %s', async (_, reload) => {
    const service = start();
    service.ready();
    service.reloading(reload());
    await turn();
    expect(sent).toEqual(['READY=1', 'RELOADING=1\nMONOTONIC_USEC=42', 'READY=1']);
  });

  it('leave out a reload before the agent has joined, and the end of one once it stops', async () => {
    const service = start();
    service.reloading(Promise.resolve());
    await turn();
    expect(sent).toEqual([]);
    service.ready();
    service.reloading(turn());
    service.stopping();
    service.stopping();
    await turn();
    await turn();
    service.ready();
    expect(sent).toEqual(['READY=1', 'RELOADING=1\nMONOTONIC_USEC=42', 'STOPPING=1']);
  });

  it('are not sent without a socket', () => {
    expect(
      notifyThrough(
        createNotifySocket('', () => undefined),
        { logger: new MemoryLogger(), monotonicMicros: () => 0n },
      ),
    ).toBeUndefined();
  });

  it.each([['relative/path'], ['vsock:2:1234'], [`/${'x'.repeat(108)}`], ['@']])('become a warning for NOTIFY_SOCKET=%s', async (name) => {
    const warnings = new MemoryLogger();
    const socket = createNotifySocket(name, () => undefined, [{ send: () => undefined }]);
    notifyThrough(socket, { logger: warnings, monotonicMicros: () => 0n })?.ready();
    await turn();
    expect(warnings.lines).toMatchObject([
      { level: 'warn', fields: { message: 'READY=1', error: expect.stringContaining(name) as unknown } },
    ]);
  });

  it('use the first way that works, in order, and log what it needs', async () => {
    const notes: string[] = [];
    const done: string[] = [];
    const failing = { send: () => Promise.reject(new Error('no ffi')), note: 'not used' };
    const working = { send: (_: string, message: string) => void done.push(message), note: 'needs NotifyAccess=all' };
    const socket = createNotifySocket('/run/notify', (note) => notes.push(note), [failing, working]);
    await Promise.all(['a', 'b', 'c'].map(async (message) => await socket?.send(message)));
    expect([done, notes]).toEqual([['a', 'b', 'c'], ['needs NotifyAccess=all']]);
  });
});

describe('systemd-notify, for a Node without node:ffi', () => {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-systemd-notify-'));
  const path = process.env.PATH;
  afterEach(() => {
    process.env.PATH = path;
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it('gets each line of the message, and the socket', async () => {
    const said = join(folder, 'said');
    writeFileSync(join(folder, 'systemd-notify'), `#!/bin/sh\nprintf '%s|' "$NOTIFY_SOCKET" "$@" >${said}\n`, { mode: 0o755 });
    process.env.PATH = `${folder}:${path}`;
    await sendBySystemdNotify('@manager', 'RELOADING=1\nMONOTONIC_USEC=42');
    expect(readFileSync(said, 'utf8')).toBe('@manager|RELOADING=1|MONOTONIC_USEC=42|');
  });

  it('is named when it is missing', async () => {
    process.env.PATH = join(folder, 'nothing');
    await expect(sendBySystemdNotify('/run/notify', 'READY=1')).rejects.toThrow('there is no systemd-notify on the path');
  });
});

const cannot = !isBuiltin('node:ffi') || spawnSync('socat', ['-V']).error !== undefined;

describe.skipIf(cannot)('a real datagram socket', () => {
  let folder: string;
  let listener: ChildProcess | undefined;
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'lictor-notify-'))));
  afterEach(() => {
    listener?.kill();
    rmSync(folder, { recursive: true, force: true });
  });

  it.each([
    ['by path', () => join(folder, 'notify'), (name: string) => `UNIX-RECV:${name}`],
    ['by an abstract name', () => `@lictor-test-${process.pid}`, (name: string) => `ABSTRACT-RECV:${name.slice(1)}`],
  ])('hears this very process, %s', async (_, nameOf, address) => {
    const name = nameOf();
    expect(() => sendByFfi(name, 'READY=1')).toThrow(`sendto ${name} failed`);
    let heard = '';
    listener = spawn('socat', ['-u', address(name), 'STDOUT'], { stdio: ['ignore', 'pipe', 'inherit'] });
    listener.stdout?.on('data', (chunk) => (heard += String(chunk)));
    await expect.poll(() => tries(() => sendByFfi(name, 'READY=1'))).toBe(true);
    await expect.poll(() => heard).toBe('READY=1');
    expect(existsSync(join(folder, 'notify'))).toBe(name.startsWith('/'));
  });
});

function tries(act: () => void): boolean {
  try {
    act();
    return true;
  } catch {
    return false;
  }
}
