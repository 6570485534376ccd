import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import type { UiEvent } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { ask, READ_NODES, serviceRules, startAclCluster } from '../acl/testing/harness.ts';
import type { TestAgent } from '../test-agent.ts';

const hcl = 'ui_config { enabled = true } http_config { block_endpoints = ["/v1/coordinate"] }';
const SERVICES = '/v1/internal/ui/services';

async function watch(agent: TestAgent, token: string, paths: readonly string[]) {
  const query = paths.map((path) => `watch=${encodeURIComponent(path)}`).join('&');
  const response = await fetch(`${agent.httpAddress}/ui/api/events?${query}`, { headers: { 'X-Consul-Token': token } });
  const latest = new Map<string, UiEvent>();
  const collect = async (): Promise<string> => {
    for await (const line of createInterface(Readable.from(response.body!))) {
      if (!line.startsWith('data: ')) continue;
      const event = JSON.parse(line.slice('data: '.length)) as UiEvent;
      latest.set(event.Path, event);
    }
    return 'complete';
  };
  return { response, latest, ended: collect().catch(String) };
}

describe('the event stream of the web UI', () => {
  it('follows the data and the permissions of its token, until the agent stops', async () => {
    const { agent, manage, createToken } = await startAclCluster({ hcl });
    const token = await createToken(`${READ_NODES} ${serviceRules('read', 'web')} key "a" { policy = "read" }`);
    const paths = [SERVICES, '/v1/kv/a?pretty', '/v1/kv/b', '/v1/event/list'];
    const { response, latest, ended } = await watch(agent, token.secret, paths);
    const events = () => paths.map((path) => latest.get(path));
    expect(Object.fromEntries(response.headers)).toMatchObject({ 'content-type': 'text/event-stream', 'content-encoding': 'gzip' });
    await expect.poll(events).toMatchObject([{ Body: [], Filtered: true }, { Status: 404 }, { Status: 403 }, { Body: [] }]);

    for (const Name of ['web', 'db']) await manage('PUT agent/service/register', { Name });
    for (const key of ['a', 'b']) await manage(`PUT kv/${key}`, 1);
    await expect.poll(events).toMatchObject([{ Body: [{ Name: 'web' }] }, { Body: [{ Key: 'a' }] }, { Status: 403 }, {}]);

    await token.setRules(`${READ_NODES} ${serviceRules('read', 'db')} key "b" { policy = "read" }`);
    await expect.poll(events).toMatchObject([{ Body: [{ Name: 'db' }] }, { Status: 403 }, { Body: [{ Key: 'b' }] }, {}]);

    await token.remove();
    await expect.poll(events).toMatchObject(paths.map(() => ({ Status: 403, Body: expect.stringContaining('ACL not found') })));
    await agent.leave();
    expect(await ended).toBe('complete');
  });

  it('has the answers of the reads that the UI uses', async () => {
    const { cluster, agent } = await startAclCluster({ hcl, clients: 0 });
    const reads =
      `internal/ui/nodes internal/ui/node/server-1 internal/ui/catalog-overview health/state/any catalog/services?dc=dc1 kv/?keys
      session/list connect/intentions connect/intentions/explain?source=a&destination=b connect/ca/roots config/service-defaults
      discovery-chain/web acl/tokens acl/token/self acl/policies acl/roles acl/auth-methods acl/binding-rules agent/members agent/self
      operator/raft/configuration operator/autopilot/state operator/autopilot/configuration peerings connect/traffic
      connect/intentions/suggest`.split(/\s+/);
    await agent.client.kv.put('a', 'b');
    const { latest } = await watch(
      agent,
      cluster.managementToken,
      reads.map((read) => `/v1/${read}`),
    );
    await expect.poll(() => reads.filter((read) => latest.get(`/v1/${read}`)?.Status !== 200)).toEqual([]);
    expect(latest.get('/v1/acl/policies')?.Body).toEqual(JSON.parse((await ask(agent, cluster.managementToken, 'GET acl/policies')).text));
  });

  it('refuses what is blocked, endless, not JSON or has effects, and too many paths', async () => {
    const { cluster, agent } = await startAclCluster({ hcl, clients: 0 });
    await agent.client.kv.put('a', '1}\n\ndata: forged');
    const unwatchable = `/v1/agent/monitor /v1/snapshot /v1/agent/connect/ca/leaf/web /v1/operator/keyring /v1/agent/leave /debug/pprof/heap
      /v1/internal/ui/metrics-proxy/x /v1/catalog/../snapshot /ui/api/events /v1/kv/%zz /v1/kv/a?index=1 /v1/kv/a?token=x kv`.split(/\s+/);
    const statuses = {
      ...Object.fromEntries(unwatchable.map((path) => [path, 400])),
      '/v1/coordinate/nodes': 403,
      '/v1/%63oordinate/nodes': 403,
      '/v1/kv/a?raw': 406,
    };
    const { latest } = await watch(agent, cluster.managementToken, Object.keys(statuses));
    await expect.poll(() => Object.fromEntries(latest.values().map(({ Path, Status }) => [Path, Status]))).toEqual(statuses);
    for (const length of [0, 33]) {
      const paths = Array.from({ length }, (_, key) => `/v1/kv/${key}`);
      expect((await watch(agent, '', paths)).response.status).toBe(400);
    }
  });
});
