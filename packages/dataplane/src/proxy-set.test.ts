import { EventEmitter, on } from 'node:events';
import { seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import type { SelectedProxy } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ProxySet } from './proxy-set.ts';
import type { ServerClient } from './server-client.ts';
import { DEFAULT_DATAPLANE_SETTINGS } from './settings.ts';

const WEB = { ID: 'web', Port: 20_000, IsPermitted: true };
const ADMIN = { ID: 'admin', Port: 20_001, IsPermitted: true };

async function startSet(credentialType: 'login' | 'static' = 'login', isLoginAccepted = false) {
  const clock = new FakeClock();
  const lists = new EventEmitter();
  const server = {
    isAbandoned: false,
    async *follow(_method: string, _request: object, signal: AbortSignal) {
      for await (const [Proxies] of on(lists, 'list', { signal })) yield { Proxies };
    },
  };
  let logins = 0;
  const link = {
    next: async (signal: AbortSignal) => (signal.aborted ? undefined : (server as unknown as ServerClient)),
    logInAgain: async () => {
      logins++;
      return isLoginAccepted;
    },
  };
  const settings = { ...DEFAULT_DATAPLANE_SETTINGS, proxyMeta: { 'pod-uid': '1' }, credentialType };
  const set = new ProxySet({ settings, clock, random: seededRandom(1), logger: silentLogger, metrics: silentMetrics }, link);
  void set.run();
  onTestFinished(() => set.stop());
  await clock.advance(1);
  return {
    clock,
    logins: () => logins,
    ids: async () => (await set.next(undefined, new AbortController().signal)).map(({ ID }) => ID),
    list: async (...proxies: readonly Partial<SelectedProxy>[]) => {
      lists.emit('list', proxies);
      await clock.advance(1);
    },
  };
}

describe('the set of proxies', () => {
  it('is ordered by port, and stays whole when all registrations go one after the other', async () => {
    const { list, ids, clock } = await startSet();
    await list(ADMIN, WEB);
    await list(ADMIN);
    await list();
    await clock.advance(3_600_000);
    expect(await ids()).toEqual(['web', 'admin']);
  });

  it('loses a proxy 10 s after its registration while others remain', async () => {
    const { list, ids, clock } = await startSet();
    await list(WEB, ADMIN);
    await list(WEB);
    await clock.advance(9000);
    expect(await ids()).toEqual(['web', 'admin']);
    await clock.advance(1000);
    expect(await ids()).toEqual(['web']);
  });

  it('loses a proxy at once when another has its port', async () => {
    const { list, ids } = await startSet();
    await list(WEB);
    await list({ ...WEB, ID: 'renamed' });
    expect(await ids()).toEqual(['renamed']);
  });

  it('logs in ever more rarely while the token lacks a service, and not after that', async () => {
    const { list, logins, clock } = await startSet();
    await list(WEB, { ...ADMIN, IsPermitted: false });
    expect(logins()).toBe(1);
    await clock.advance(60_000);
    const count = logins();
    expect(count).toBeGreaterThan(5);
    expect(count).toBeLessThan(12);
    await list(WEB, ADMIN);
    await clock.advance(600_000);
    expect(logins()).toBe(count);
  });

  it('judges a new token only by the next list', async () => {
    const { list, logins, clock } = await startSet('login', true);
    await list({ ...WEB, IsPermitted: false });
    await clock.advance(60_000);
    expect(logins()).toBe(1);
    await list({ ...WEB, IsPermitted: false });
    await clock.advance(60_000);
    expect(logins()).toBe(2);
  });

  it('keeps a static token', async () => {
    const { list, logins } = await startSet('static');
    await list({ ...WEB, IsPermitted: false });
    expect(logins()).toBe(0);
  });
});
