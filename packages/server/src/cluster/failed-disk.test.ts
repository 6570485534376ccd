import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { LictorError } from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createServerConfig } from '../config.ts';
import { advanceUntil, createFaultyStorage, noSpace, type StorageFaults } from '../testing/faulty-storage.ts';
import { createTestServer, type TestServer } from '../testing/index.ts';
import type { NetworkConfig } from './config.ts';
import { ServerDiscovery } from './discovery.ts';
import type { ServerHeartbeat } from './member-table.ts';
import type { ClusterNetwork } from './network.ts';
import { selfRecord } from './self.ts';
import { noTransport } from './transport.ts';

const NETWORK: NetworkConfig = {
  rpcHost: '',
  rpcPort: 0,
  bootstrapExpect: 1,
  tls: null,
};
const ID = '00000000-0000-0000-0000-000000000001';

let dataDir: string;
let server: TestServer | undefined;
let discovery: ServerDiscovery;

beforeEach(async () => {
  dataDir = await mkdtemp(join(tmpdir(), 'lictor-failed-disk-'));
});
afterEach(async () => {
  await stop();
  await rm(dataDir, { recursive: true });
});

/** A server with `bootstrapExpect` 1, which bootstraps a cluster by itself once it runs. */
async function start(faults: StorageFaults): Promise<TestServer> {
  const config = createServerConfig({ dataDir, nodeId: ID, isBootstrap: false, network: NETWORK, connectEnabled: false });
  const clock = new FakeClock();
  const logger = new MemoryLogger();
  const unreachable = () => Promise.reject(new LictorError('unavailable', 'no server answers'));
  const candidates = { addresses: () => [], onChange: () => () => undefined };
  discovery = new ServerDiscovery(selfRecord(config, clock), { clock, logger, candidates, transport: { exchange: unreachable } });
  const network: ClusterNetwork = {
    discovery,
    remote: { call: unreachable },
    toDatacenter: () => ({ call: unreachable }),
    createTransport: () => noTransport,
    serve: () => undefined,
    listen: () => Promise.resolve(),
    reloadTls: () => undefined,
    drain: () => Promise.resolve(),
    stop: () => Promise.resolve(discovery.stop()),
  };
  const started = await createTestServer(config, { clock, logger, network, storage: createFaultyStorage(dataDir, faults) });
  server = { ...started, clock, logger };
  return server;
}

async function stop(): Promise<void> {
  await server?.stop();
  server = undefined;
}

/**
 * Fires the timer that starts the bootstrap, and waits for its outcome. The clock then stands still, so no timeout can overtake the writes to the
 * real files. Both a failed log and a new leader notify the listeners of leader changes.
 */
async function bootstrapUntil({ clock, consensus }: TestServer, isDone: () => boolean): Promise<void> {
  const { promise: done, resolve } = Promise.withResolvers<void>();
  const check = (): void => {
    if (isDone()) resolve();
  };
  const unsubscribe = consensus.onLeaderChange(check);
  await clock.advance(0);
  check();
  await done;
  unsubscribe();
}

function failures({ logger }: TestServer): number {
  return logger.lines.filter(({ message }) => message.startsWith('the log has failed')).length;
}

function heartbeatOfOther(): ServerHeartbeat {
  const config = createServerConfig({ nodeId: 'other', nodeName: 'other' });
  return { from: selfRecord(config, new FakeClock()), known: [], alive: ['other'] };
}

describe('a server whose disk fails during bootstrap', () => {
  it.each<readonly [string, StorageFaults]>([
    ['the log', { write: { error: noSpace(), isWritten: false } }],
    ['the log, after it was written', { write: { error: noSpace(), isWritten: true } }],
    ['the file that names the cluster', { file: noSpace() }],
  ])('logs it once, refuses heartbeats, and bootstraps by itself when there is room: failure of %s', async (_what, faults) => {
    const failed = await start(faults);
    await bootstrapUntil(failed, () => failures(failed) > 0);
    for (let turn = 0; turn < 100; turn++) await nextTurn();
    expect(failed.consensus.leaderId).toBe('');
    expect(failed.consensus.stats().term).toBe(0);
    expect(() => discovery.answer(heartbeatOfOther())).toThrow('cannot write its Raft log: its disk is full (ENOSPC)');
    delete faults.write;
    delete faults.file;
    await advanceUntil(failed, () => failed.consensus.isLeader);
    expect(failures(failed)).toBe(1);
    await failed.clock.advance(500);
    expect(() => discovery.answer(heartbeatOfOther())).not.toThrow();
  });
});
