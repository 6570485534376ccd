import { PassThrough } from 'node:stream';
import { FakeServerRpc, readReply, writeReply } from '@lictor/api/internal/testing';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { type KvEntry, LictorError, Secret } from '@lictor/protocol/internal';
import { describe, expect, it, vi } from 'vitest';
import type { StartProgram } from './program.ts';
import { MAX_JOBS, RemoteExec } from './remote-exec.ts';

function setUp({ isEnabled = true, job = '{"Command":"uptime","Wait":2000000000}' } = {}) {
  const clock = new FakeClock();
  const logger = new MemoryLogger();
  const written = new Map<string, string>();
  const outputs: PassThrough[] = [];
  const server = new FakeServerRpc({
    // The follower has not received the job yet.
    'KVS.Get': (_request, { query }) =>
      readReply(query?.consistency === 'stale' ? null : ({ Value: Buffer.from(job) } as unknown as KvEntry)),
    'KVS.Apply': ({ entry }) => writeReply(Boolean(written.set(entry.Key, Buffer.from(entry.Value).toString()))),
  });
  const startProgram = vi.fn<StartProgram>(async () => {
    const output = new PassThrough();
    outputs.push(output);
    return { output, exitCode: Promise.resolve(3), release: async () => void output.end() };
  });
  const exec = new RemoteExec({ isEnabled, nodeName: 'n1', server, clock, logger, token: () => new Secret('own'), startProgram });
  const handle = (ID: string): Promise<void> =>
    exec.handle({ ID, Payload: Buffer.from(JSON.stringify({ Prefix: '/jobs/', Session: ID })) });
  return { clock, logger, written, outputs, server, startProgram, exec, handle };
}

describe('RemoteExec', () => {
  it("writes Consul's keys with the agent's token, once for an event that arrives twice", async () => {
    const { handle, outputs, written, server } = setUp();
    const ended = Promise.all([handle('s'), handle('s')]);
    await expect.poll(() => outputs).toHaveLength(1);
    outputs[0]?.end('up');
    await ended;
    expect([...written]).toEqual([
      ['jobs/s/n1/ack', ''],
      ['jobs/s/n1/out/00000', 'up'],
      ['jobs/s/n1/exit', '3'],
    ]);
    expect(server.calls.map(({ options }) => options.token?.reveal())).toEqual(Array.from({ length: 5 }, () => 'own'));
    expect(server.calls.at(-1)?.request).toMatchObject({ operation: 'lock', entry: { Session: 's' } });
  });

  it('does nothing while it is disabled', async () => {
    const { handle, server } = setUp({ isEnabled: false });
    await handle('s');
    expect(server.calls).toEqual([]);
  });

  it('runs nothing that it cannot acknowledge', async () => {
    const { handle, server, startProgram } = setUp();
    server.handlers = { ...server.handlers, 'KVS.Apply': () => writeReply(false) };
    await handle('s');
    expect(startProgram).not.toHaveBeenCalled();
  });

  it('does not log the value of a key that is no job', async () => {
    const { handle, logger, written } = setUp({ job: 'hunter2' });
    await handle('s');
    expect(String(logger.lines[0]?.fields['error'])).toBe('LictorError: the job is not JSON in the form that exec writes');
    expect(written.size).toBe(0);
  });

  it('refuses a job above its limit, and frees the places of jobs whose callers are gone', async () => {
    const { handle, outputs, written, server, clock, exec } = setUp();
    const running = Promise.all(Array.from({ length: MAX_JOBS }, (_, position) => handle(`s${position}`)));
    await expect.poll(() => outputs).toHaveLength(MAX_JOBS);
    await handle('late');
    expect([written.get('jobs/late/n1/out/00000'), written.get('jobs/late/n1/exit')]).toEqual([
      expect.stringContaining('already runs 16 jobs'),
      '255',
    ]);

    const { handlers } = server;
    server.handlers = { 'KVS.Apply': () => Promise.reject(new LictorError('rejected', 'invalid session')) };
    await clock.advance(2000);
    await running;
    server.handlers = handlers;
    const last = handle('last');
    await expect.poll(() => outputs).toHaveLength(MAX_JOBS + 1);
    await exec.stop();
    await last;
    expect(written.has('jobs/last/n1/exit')).toBe(false);
  });
});
