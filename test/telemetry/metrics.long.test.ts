import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:http2';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { TestAgent } from '../support/agent.ts';
import { until } from '../support/process.ts';

const TOKEN = '5b0f7c1e-3a52-4d96-8e47-c2a9d1f06b38';
const COMMON = `
  bind_addr = "127.0.0.1" data_dir = "data" log_level = "info"
  acl { enabled = true default_policy = "deny" tokens { initial_management = "${TOKEN}" agent = "${TOKEN}" } }`;
const SERVER = `server = true bootstrap = true node_name = "server" connect { enabled = true }
  performance { raft_multiplier = 1 leave_drain_time = "0s" } raft_snapshot_threshold = 1 raft_snapshot_interval = "1s"`;
const READS = ['datacenters', 'nodes', 'services', 'service/web', 'connect/web', 'node/n', 'node-services/n', 'gateway-services/g'];
const ROUTES = 'datacenters deregister gateway_services node_service_list node_services nodes register service_nodes services'.split(' ');
/** Gauges are set every ten seconds. */
const GAUGES_TIMEOUT_MS = 60_000;

describe("the metrics that Consul's dashboards select", { timeout: 90_000 }, () => {
  let server: TestAgent;
  let client: TestAgent;

  async function ask(agent: TestAgent, path: string, body?: unknown, token = TOKEN): Promise<string> {
    const write = body !== undefined && { method: 'PUT', body: JSON.stringify(body) };
    return (await fetch(`http://${agent.address}/v1/${path}`, { ...write, headers: { 'X-Consul-Token': token } })).text();
  }

  const scrape = (agent: TestAgent): Promise<string> => ask(agent, 'agent/metrics?format=prometheus');

  /** Waits until each metric has a series with such a value: for a sample, its count. */
  async function expectValues(agent: TestAgent, names: readonly string[], value = /[1-9]/): Promise<void> {
    const lacking = async (): Promise<string[]> => {
      const text = await scrape(agent);
      return names.filter((name) => !new RegExp(`^consul_${name.replace(/\W/g, '_')}(_count)?(\\{.*\\})? ${value.source}`, 'm').test(text));
    };
    await expect.poll(lacking, { timeout: GAUGES_TIMEOUT_MS, interval: 250 }).toEqual([]);
  }

  function configure(agent: TestAgent, hcl: string, prefixFilter: readonly string[] = []): void {
    const telemetry = `prometheus_retention_time = "1h" enable_host_metrics = true prefix_filter = ${JSON.stringify(prefixFilter)}`;
    writeFileSync(join(agent.folder, 'agent.hcl'), `${COMMON}\n${hcl}\ntelemetry { ${telemetry} }`);
  }

  beforeAll(async () => {
    [server, client] = await Promise.all([TestAgent.create(), TestAgent.create()]);
    configure(server, SERVER);
    configure(
      client,
      `node_name = "client" leave_on_terminate = false skip_leave_on_interrupt = true retry_join = ["127.0.0.1:${server.ports['serf-lan']}"]`,
    );
    await server.start('-config-file=agent.hcl');
    await client.start('-config-file=agent.hcl');
    await until(async () => (await ask(client, 'acl/token/self')).includes('AccessorID'), 'ACLs are ready');
  }, 90_000);
  afterAll(() => Promise.all([client.stop(), server.stop()]));

  it('count the requests to the catalog on the agent, and the queries on the server', async () => {
    const registration = { Node: 'n', Address: '10.0.0.1', Service: { Service: 'web', Tags: ['v1'] } };
    for (const token of [TOKEN, 'unknown']) {
      await ask(client, 'catalog/register', registration, token);
      for (const path of READS) await ask(client, `catalog/${path}`, undefined, token);
      await ask(client, 'catalog/deregister', { Node: 'other' }, token);
    }
    for (const path of ['catalog/service', 'catalog/connect', 'health/service', 'health/connect', 'health/ingress']) {
      await ask(client, `${path}/none?tag=v1`);
    }
    const failing = ROUTES.filter((route) => route !== 'datacenters');
    await expectValues(client, [
      ...ROUTES.flatMap((route) => [`client.api.catalog_${route}`, `client.api.success.catalog_${route}`]),
      ...failing.map((route) => `client.rpc.error.catalog_${route}`),
      'client.api.catalog_connect_service_nodes',
    ]);
    const kinds = ['catalog.service', 'catalog.connect', 'health.service', 'health.connect', 'health.ingress'];
    await expectValues(
      server,
      kinds.flatMap((kind) => [`${kind}.query`, `${kind}.query-tags`, `${kind}.not-found`]),
    );
    expect(await scrape(client)).toContain('consul_client_api_catalog_nodes{node="client"} 2\n');
  });

  it('count cached answers like any other', async () => {
    for (let count = 0; count < 10; count++) await ask(server, 'catalog/service/consul');
    const text = await scrape(server);
    expect(text).toContain('consul_catalog_service_query{service="consul"} 10\n');
    expect(text).toContain('consul_client_api_success_catalog_service_nodes{node="server"} 10\n');
  });

  it('include rpc.server.call only while a rule names it', async () => {
    expect(await scrape(server)).not.toContain('consul_rpc_server_call');
    configure(server, SERVER, ['+consul.rpc.server.call']);
    await ask(server, 'agent/reload', '');
    for (let count = 0; count < 10; count++) await ask(server, 'kv/?keys&stale');
    const labels = 'method="KVS.ListKeys",errored="false",request_type="read",rpc_type="net/rpc",leader="true",allow_stale="true"';
    const rest = 'blocking="false",target_datacenter="dc1",locality="local"';
    expect(await scrape(server)).toContain(`consul_rpc_server_call_count{${labels},${rest}} 10\n`);
  });

  it('describe the leader, the log, the state machine, tokens and connections', async () => {
    await ask(server, 'txn', [{ KV: { Verb: 'get-tree', Key: 'a' } }]);
    await ask(server, 'operator/autopilot/configuration', { CleanupDeadServers: true, MaxTrailingLogs: 9 });
    await ask(client, 'agent/connect/ca/leaf/web');
    await ask(client, 'event/fire/deploy', '');
    const session = connect(`http://127.0.0.1:${server.ports.grpc}`);
    onTestFinished(() => session.destroy());
    const path = '/hashicorp.consul.serverdiscovery.ServerDiscoveryService/WatchServers';
    const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc', 'x-consul-token': TOKEN };
    await once(session.request(headers).end(Buffer.alloc(5)), 'response');
    await expectValues(server, [
      'acl.ResolveToken',
      'leader.barrier',
      'leader.reconcile',
      'leader.reconcileMember',
      'rpc.accept_conn',
      'txn.read',
      'fsm.autopilot',
      'fsm.ca',
      'fsm.ca.leaf',
      'fsm.persist',
      'fsm.system_metadata',
      'grpc.server.connection.count',
      'grpc.server.stream.count',
      'raft.barrier',
      'raft.fsm.snapshot',
      'raft.snapshot.create',
      'raft.snapshot.persist',
      'raft.snapshot.takeSnapshot',
      'raft.wal.log_appends',
      'raft.wal.log_entries_written',
      'raft.wal.log_entry_bytes_written',
      'raft.wal.stable_sets',
    ]);
    await expectValues(client, [
      'acl.ResolveToken',
      'acl.token.cache_hit',
      'acl.token.cache_miss',
      'memberlist.size.local',
      'serf.msgs.sent',
      'grpc.client.connection.count',
      'grpc.client.connections',
      'grpc.client.request.count',
    ]);
  });

  it('have the gauges of the cluster, the process and the host', async () => {
    const positive = ['members.clients', 'runtime.total_gc_pause_ns', 'version', 'host.uptime', 'host.memory.total', 'host.disk.size'];
    await expectValues(server, positive);
    const others = [
      'state.peerings',
      'xds.server.streams',
      'raft.transition.heartbeat_timeout',
      'client.rpc.failed',
      ...['idle', 'iowait', 'system', 'total', 'user'].map((state) => `host.cpu.${state}`),
      ...['available', 'used', 'used_percent'].flatMap((figure) => [`host.disk.${figure}`, `host.memory.${figure}`]),
      'host.memory.free',
    ];
    await expectValues(server, others, /\d/);
    expect(await scrape(server)).toContain('consul_version{version="1.21.0",pre_release=""} 1\n');
  });
});
