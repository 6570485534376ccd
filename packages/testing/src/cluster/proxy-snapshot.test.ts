import type { ProxySnapshot } from '@lictor/protocol';
import type { LictorClient } from '@lictor/sdk';
import { describe, expect, it, onTestFinished } from 'vitest';
import { serviceRules, startAclCluster } from './acl/testing/harness.ts';

const API = 'service//api';

/** Collects the snapshots of `web`, which calls `api`. */
function follow(client: LictorClient) {
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const all: ProxySnapshot[] = [];
  const collect = async (): Promise<void> => {
    const request = { ProxyID: '', Service: 'web', Upstreams: [{ Name: 'api', Datacenter: '', IsQuery: false }] };
    for await (const snapshot of client.agent.proxySnapshots(request, { signal: stop.signal })) all.push(snapshot);
  };
  return { all, ended: collect().catch((error: unknown) => error), ports: () => portsOf(all.at(-1)) };
}

function portsOf(snapshot: ProxySnapshot | undefined): number[] {
  return Object.values(snapshot?.Upstreams[API]?.Endpoints ?? {}).flatMap((endpoints) => endpoints.map(({ Port }) => Port));
}

async function start() {
  const started = await startAclCluster({ hcl: 'locality { region = "eu" zone = "a" }' });
  for (const [at, Status] of ['passing', 'warning', 'critical'].entries()) {
    await started.manage('PUT agent/service/register', {
      ID: Status,
      Name: 'api',
      Port: at + 1,
      Connect: { Native: true },
      Check: { TTL: '1h', Status },
    });
  }
  const web = follow(started.agent.client);
  await expect.poll(web.ports).toEqual([1, 2]);
  return { ...started, web };
}

describe("a proxy's snapshot", () => {
  it('has the localities of the agents', async () => {
    const { web } = await start();
    const Locality = { Region: 'eu', Zone: 'a' };
    await expect
      .poll(() => web.all.at(-1))
      .toMatchObject({ Locality, Upstreams: { [API]: { Endpoints: { 'api.default.default.dc1': [{ Locality }, { Locality }] } } } });
  });

  it('gets a new chain together with its endpoints, and keeps what has not changed', async () => {
    const { web, manage } = await start();
    const [before] = web.all.splice(0).slice(-1);
    await manage('PUT config', { Kind: 'service-resolver', Name: 'api', DefaultSubset: 'good', Subsets: { good: { OnlyPassing: true } } });
    await expect.poll(web.ports).toEqual([1]);
    expect(web.all.map(portsOf)).not.toContainEqual([]);
    expect(web.all.at(-1)?.Inbound).toBe(before?.Inbound);
  });

  it('is still whole without servers, also for a proxy that restarts then', async () => {
    const { web, cluster, leader, agent } = await start();
    await leader.kill();
    await cluster.clock.advance(40_000);
    await expect.poll(follow(agent.client).ports).toEqual([1, 2]);
    expect(web.ports()).toEqual([1, 2]);
  });

  it('says why an upstream is missing, and ends with its token', async () => {
    const { agent, createToken } = await start();
    const token = await createToken(serviceRules('write', 'web'));
    const { all, ended } = follow(agent.clientWith(token.secret));
    await expect.poll(() => all.at(-1)?.Upstreams[API]?.Error).toContain(`'service:read' on "api"`);
    await token.remove();
    expect(await ended).toMatchObject({ status: 403 });
  });
});
