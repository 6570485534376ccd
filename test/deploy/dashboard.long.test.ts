import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { startServer, until } from '@lictor/test-kit';
import { type LocalCluster, startCluster, type TestAgent } from '@lictor/testing/cluster';
import { beforeAll, describe, expect, it } from 'vitest';
import { freePorts, ROOT } from '../support/process.ts';
import { faultsOf, parseExposition, type Series } from './promql.ts';

interface Dashboard {
  readonly panels: readonly { readonly targets?: readonly { readonly expr: string; readonly legendFormat: string }[] }[];
}

const { panels } = JSON.parse(readFileSync(join(ROOT, 'deploy/grafana/lictor.json'), 'utf8')) as Dashboard;
const queries = panels.flatMap(({ targets = [] }) => targets);
const exposed: Series[] = [];
let cluster: LocalCluster;

// A series exists only after its event, so the cluster goes through everything that the dashboard shows.
beforeAll(async () => {
  cluster = await startCluster({ servers: 3, clients: 3, clock: 'manual', hcl: 'telemetry { prometheus_retention_time = "1h" }' });
  await callThroughSidecars(cluster.agent);
  await cluster.agent.client.agent.connectRoots();
  for (const server of cluster.servers) await server.client.kv.put('color', 'blue');
  await Promise.all([passTimeUntil(cluster.clients[1]?.leave()), cluster.clients[2]?.kill()]);
  await cluster.clock.advance(20_000);
  for (const server of cluster.servers) await scrapeAgent(server);
  await passTimeUntil(Promise.all(cluster.servers.map((server) => server.kill())));
  await passTimeUntil(cluster.agent.client.kv.get('color'));
  // The cache counts its entries once a minute.
  await cluster.clock.advance(40_000);
  await scrapeAgent(cluster.agent);
  return () => cluster.stop();
});

/** `api` is its own caller, so that one sidecar has the series of both directions. */
async function callThroughSidecars(agent: TestAgent): Promise<void> {
  const app = await startServer(({ url }, response) => response.writeHead(url === '/500' ? 500 : 200).end());
  const admin = `127.0.0.1:${(await freePorts(1))[0]}`;
  const Permissions = [{ Action: 'deny', HTTP: { PathExact: '/403' } }] as const;
  await agent.client.config.set({ Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http', prometheus_bind_addr: admin } });
  await agent.client.config.set({ Kind: 'service-intentions', Name: 'api', Sources: [{ Name: 'api', Permissions }] });
  const api = await agent.addService({ name: 'api', port: Number(app.address.split(':')[1]), upstreams: ['api'] });
  for (const status of [403, 500, 200]) {
    await until(async () => (await fetch(`http://127.0.0.1:${api.upstreamPort('api')}/${status}`)).status === status);
  }
  const text = await (await fetch(`http://${admin}/metrics`)).text();
  expect(text.match(/^envoy_http_rbac_denied.*/gm)).toEqual([expect.stringMatching(/lictor_caller="api"\} 1$/)]);
  // deploy/prometheus/prometheus.yml gives sidecars the label `service`.
  exposed.push(...parseExposition(text, { instance: admin, service: 'api' }));
  await api.stop();
  await app.close();
}

async function scrapeAgent({ httpAddress, name }: TestAgent): Promise<void> {
  const response = await fetch(`${httpAddress}/v1/agent/metrics?format=prometheus`);
  exposed.push(...parseExposition(await response.text(), { instance: name }));
}

async function passTimeUntil(work: Promise<unknown> | undefined): Promise<void> {
  const progress = { isSettled: false };
  void Promise.allSettled([Promise.resolve(work)]).then(() => (progress.isSettled = true));
  while (!progress.isSettled) await cluster.clock.advance(100);
}

describe('deploy/grafana', () => {
  it('queries only series and labels that live agents and sidecars expose', () => {
    expect(queries.length).toBeGreaterThan(35);
    expect(queries.flatMap(({ expr, legendFormat }) => faultsOf(expr, legendFormat, exposed))).toEqual([]);
  });

  it.each([
    ['rate(raft_apply[1m])', '', 'matches no series'],
    ['rate(envoy_http_downstream_rq_xx{envoy_response_code_class="5xx"}[1m])', '', 'matches no series'],
    ['sum by (service) (consul_server_isLeader)', '', 'has no label service'],
    ['sum(consul_server_isLeader)', '{{instance}}', 'drops the label instance'],
    ['rate(consul_server_isLeader[1m])', '', 'is a gauge'],
  ])('would fail this test with %s', (query, legend, fault) => {
    expect(faultsOf(query, legend, exposed)).toEqual([expect.stringContaining(fault)]);
  });
});
