import { Fleet, FleetProxies, LICTOR, Scope } from '@lictor/bench';
import type { ProxyReport } from '@lictor/protocol/internal';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../support/process.ts';

const PROXIES = 500;
const SERVICES = 50;
const SERVERS = 3;
const ANSWER_MS = 60_000;

describe.runIf(process.platform === 'linux')('500 proxies with their own tokens on three servers', () => {
  const stack = new AsyncDisposableStack();
  let fleet: Fleet;
  let proxies: FleetProxies;

  beforeAll(async () => {
    const scope = new Scope({ rounds: 1, time: 1, size: 1 }, stack);
    // Consul's default timing keeps a busy machine from causing an election, whose work would be counted.
    fleet = await Fleet.start(LICTOR, scope, PROXIES, 5);
    proxies = new FleetProxies(fleet, scope);
    await proxies.allConnected();
  }, 600_000);
  afterAll(() => stack.disposeAsync());

  const askAll = (path: string) => Promise.all(fleet.cluster.servers.map(async (server) => (await server.get(path, ANSWER_MS)) ?? ''));

  async function areCurrent(): Promise<boolean> {
    const reports = (await askAll('/v1/agent/lictor/proxies')).flatMap((text) => JSON.parse(text) as ProxyReport[]);
    return reports.filter(({ State }) => State === 'current').length === PROXIES;
  }

  async function counts() {
    await until(areCurrent, 'all proxies are current');
    const pages = await askAll('/v1/agent/metrics?format=prometheus');
    const sum = (name: string): number => pages.reduce((total, page) => total + Number(page.match(`\nconsul_${name} (.*)`)?.[1]), 0);
    return {
      evaluated: sum('rpc_query_evaluated'),
      built: sum('xds_server_built'),
      encoded: sum('xds_server_encoded'),
      calls: sum('rpc_query'),
      responses: proxies.responseCount,
    };
  }

  /** A follower that lagged has forwarded some first reads, which become subscriptions with their next change. So the second one counts. */
  async function costOf(texts: readonly [string, string], change: (text: string) => Promise<unknown>): Promise<Record<string, number>> {
    await proxies.receive(texts[0], () => change(texts[0]));
    const before: Record<string, number> = await counts();
    await proxies.receive(texts[1], () => change(texts[1]));
    return Object.fromEntries(Object.entries(await counts()).map(([name, count]) => [name, count - before[name]!]));
  }

  it('get a changed instance from one evaluation and one encoding on each server', async () => {
    const cost = await costOf(['198.51.100.1', '198.51.100.2'], (address) => fleet.register('api', 1, address));
    expect(cost).toMatchObject({ built: 0, encoded: SERVERS, responses: PROXIES });
    // The servers' own agents read the catalog too, from time to time.
    expect(cost['evaluated']).toBeLessThanOrEqual(5 * SERVERS);
    expect(cost['calls']).toBeLessThan(SERVICES);
  });

  it('get an intention for * from one evaluation for each service, and one encoding on each server', async () => {
    const cost = await costOf(['auditor', 'backup'], (source) => fleet.allowEverywhere(source));
    expect(cost).toMatchObject({ built: 0, encoded: SERVERS, responses: PROXIES });
    expect(cost['evaluated']).toBeLessThanOrEqual((SERVICES + 4) * SERVERS);
    expect(proxies.removedCount).toBe(0);
  });

  it('get a timeout of proxy-defaults from one encoding on each server, and keep the resources of their upstreams', async () => {
    let timeoutMs = 1000;
    const cost = await costOf(['local_app', 'local_app'], () => fleet.setProxyDefaults({ local_connect_timeout_ms: ++timeoutMs }));
    expect(cost).toMatchObject({ built: 0, encoded: SERVERS, responses: PROXIES });
  });
});
