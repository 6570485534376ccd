import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AuditedCall } from '@lictor/api/internal';
import { seededRandom, silentMetrics } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { Secret } from '@lictor/protocol/internal';
import { until } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type ApiAuditDeps, ApiAuditLog } from './audit-log.ts';

const CALL: AuditedCall = {
  protocol: 'http',
  operation: 'GET',
  endpoint: '/v1/kv/a',
  remoteAddress: '10.0.0.1:1',
  userAgent: '',
  host: '',
  token: new Secret('hush'),
};

async function open(permissions?: ApiAuditDeps['permissions']) {
  const root = await mkdtemp(join(tmpdir(), 'audit-'));
  onTestFinished(() => rm(root, { recursive: true }));
  const [clock, logger, incrCounter] = [new FakeClock(), new MemoryLogger(), vi.fn()];
  const folder = join(root, 'logs');
  const path = join(folder, 'audit.json');
  const auditSinks = [{ name: 'main', path, mode: 0o600, rotateBytes: 0, rotateDurationMs: 0, maxFiles: 0 }];
  const deps = { clock, logger, permissions, random: seededRandom(1), metrics: { ...silentMetrics, incrCounter } };
  const log = new ApiAuditLog({ auditSinks, nodeName: 'n1' }, deps);
  const closeAndRead = async (): Promise<unknown[]> => {
    await log.close();
    const lines = (await readFile(path, 'utf8')).trimEnd().split('\n');
    return lines.map((line) => (JSON.parse(line) as { payload: unknown }).payload);
  };
  return { log, folder, clock, logger, incrCounter, closeAndRead };
}

describe('the audit log', () => {
  it('marks the gap that a failing disk has left', async () => {
    const { log, folder, clock, logger, incrCounter, closeAndRead } = await open();
    await writeFile(folder, 'a file in the place of the folder');
    log.begin(CALL);
    await until(() => logger.lines.some(({ level }) => level === 'error'));
    await rm(folder);
    await clock.advance(1000);
    log.begin(CALL);
    expect(await closeAndRead()).toMatchObject([{ stage: 'OperationStart' }, { type: 'RecordsLost', count: 1 }]);
    expect(incrCounter.mock.calls).toEqual([['audit.failures'], ['audit.lost', 1]]);
  });

  it('records a call whose token is still unresolved when the agent stops', async () => {
    const { log, closeAndRead } = await open({ peek: () => undefined, resolve: () => new Promise(() => undefined) });
    log.begin(CALL).complete({ status: '200' });
    const auth = { error: 'the agent has stopped' };
    expect(await closeAndRead()).toMatchObject([
      { auth, stage: 'OperationStart' },
      { auth, response: { status: '200' } },
    ]);
  });

  it("keeps a caller's text short and on its line", async () => {
    const { log, closeAndRead } = await open();
    log.begin({ ...CALL, userAgent: '"}\n{'.repeat(10_000) });
    expect(await closeAndRead()).toMatchObject([{ request: { user_agent: `${'"}\n{'.repeat(512)}...` } }]);
  });
});
