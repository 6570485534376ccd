import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startCluster, type TestAgent } from '@lictor/testing/cluster';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { missingPrograms, ROOT } from '../support/process.ts';

/** The values of each series in promtool's notation, one for each minute: `0x9` is ten zeros, and `0+5x9` rises by five. */
type Input = Readonly<Record<string, string>>;

const RULES = join(ROOT, 'deploy/prometheus/alerts.yml');
const LEADS = { 'consul_server_isLeader{instance="a"}': '1x10', 'consul_server_isLeader{instance="b"}': '0x10' };
const WEBHOOK = 'lictor_controller_webhook_duration_ms';
const reviewsWithin = (ms: number): Input => Object.fromEntries([ms, '+Inf'].map((le) => [`${WEBHOOK}_bucket{le="${le}"}`, '0+9x10']));

/** For each alert an input that makes it fire in the tenth minute, and a similar one that does not. */
const CASES: Readonly<Record<string, readonly [firing: Input, quiet: Input]>> = {
  LictorNoLeader: [{ consul_server_isLeader: '0x10' }, LEADS],
  LictorUnhealthy: [{ consul_autopilot_healthy: '1 0x9' }, { consul_autopilot_healthy: 'NaN '.repeat(11).trim() }],
  LictorNoFailureTolerance: [
    { consul_autopilot_failure_tolerance: '0x10', consul_members_servers: '3x10' },
    { consul_autopilot_failure_tolerance: '0x10', consul_members_servers: '1x10' },
  ],
  LictorLeaderChanges: [{ consul_raft_state_leader: '0+1x10' }, { consul_raft_state_leader: '0 1x9' }],
  LictorSlowCommits: [
    { consul_raft_commitTime_sum: '0+150x10', consul_raft_commitTime_count: '0+1x10' },
    { consul_raft_commitTime_sum: '0x10', consul_raft_commitTime_count: '0x10' },
  ],
  LictorLogFailed: [{ consul_raft_log_failed: '0x9 1' }, { consul_raft_log_failed: '0 1 0x8', consul_raft_log_failures: '0 1x9' }],
  LictorDiskNearlyFull: [{ consul_server_disk_low: '0x7 1x2' }, { consul_server_disk_low: '0x9 1' }],
  LictorRaftSnapshotsFail: [{ consul_raft_snapshot_failed: '0x9 1' }, { consul_raft_snapshot_failed: '1x10' }],
  LictorMemoryShort: [{ consul_server_memory_short: '1x10' }, { consul_server_memory_short: '0x8 1x1' }],
  LictorMemoryFull: [{ consul_server_memory_full: '0x9 1' }, { consul_server_memory_full: '1 0x9' }],
  LictorEventLoopDelay: [{ consul_runtime_event_loop_delay_p99: '150x10' }, { consul_runtime_event_loop_delay_p99: '10x8 150x1' }],
  LictorApplyFault: [{ consul_fsm_apply_fault: '0x9 1' }, { consul_fsm_apply_fault: '0x10' }],
  LictorClientWithoutServers: [{ consul_client_rpc_failed: '0x6 1x3' }, { consul_client_rpc_failed: '0x10' }],
  LictorLeafExpires: [{ lictor_proxy_leaf_expiry_seconds: '4000-60x10' }, { lictor_proxy_leaf_expiry_seconds: '90000-60x10' }],
  LictorSnapshotOld: [
    { consul_snapshot_scheduled_age: '7200+60x10', consul_snapshot_scheduled_interval: '3600x10' },
    { consul_snapshot_scheduled_age: '3000+60x10', consul_snapshot_scheduled_interval: '3600x10' },
  ],
  LictorSnapshotsFail: [{ consul_snapshot_scheduled_failures: '0 1+1x9' }, { consul_snapshot_scheduled_failures: '0x6 1 2 0 0' }],
  LictorRootExpires: [{ consul_mesh_active_root_ca_expiry: '2000000-60x10' }, { consul_mesh_active_root_ca_expiry: '0x10' }],
  LictorSigningCertificateExpires: [
    { consul_mesh_active_signing_ca_expiry: '-100x10', consul_mesh_active_root_ca_expiry: '90000000x10' },
    { consul_mesh_active_signing_ca_expiry: '0x10', consul_mesh_active_root_ca_expiry: '0x10' },
  ],
  LictorAgentCertificateExpires: [{ consul_agent_tls_cert_expiry: '2000000-60x10' }, { consul_agent_tls_cert_expiry: '200000-60x10' }],
  LictorControllerHasNoLeader: [{ lictor_controller_leader: '1x5 stale' }, { lictor_controller_leader: '1x9 0' }],
  LictorControllerCannotReconcile: [{ lictor_controller_queue_failing: '0 1x9' }, { lictor_controller_queue_failing: '0x7 3x2' }],
  LictorControllerCannotWatch: [
    { lictor_controller_watch_failures_total: '0+6x10' },
    { lictor_controller_watch_failures_total: '0x8 20x1' },
  ],
  LictorWebhookFails: [{ [`${WEBHOOK}_count{result="error"}`]: '0x9 1' }, { [`${WEBHOOK}_count{result="denied"}`]: '0x9 1' }],
  LictorWebhookSlow: [reviewsWithin(5000), reviewsWithin(50)],
};

/** Lets Prometheus evaluate the shipped rules, and checks that exactly these alerts fire in the tenth minute. */
function expectFiring(input: Input, alerts: readonly string[]): void {
  expectPassing({
    interval: '1m',
    input_series: Object.entries(input).map(([series, values]) => ({ series, values })),
    promql_expr_test: [
      {
        expr: 'group by (alertname) (ALERTS{alertstate="firing"})',
        eval_time: '10m',
        exp_samples: alerts.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 })),
      },
    ],
  });
}

/** Runs one test in promtool's format against the shipped rules. */
function expectPassing(test: object): void {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-alerts-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'test.yml');
  writeFileSync(file, stringify({ rule_files: [RULES], tests: [test] }));
  const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', file], { encoding: 'utf8' });
  expect(status, stdout + stderr).toBe(0);
}

/** Returns the value of each series of an agent. */
async function scrape({ httpAddress }: TestAgent): Promise<Map<string, string>> {
  const text = await (await fetch(`${httpAddress}/v1/agent/metrics?format=prometheus`)).text();
  return new Map(Array.from(text.matchAll(/^(consul_.*) (\S+)$/gm), ([, series = '', value = '']) => [series, value]));
}

/** Seven minutes of the first scrape and four of the second. The event loop's delay is left out, because it depends on the machine. */
function historyOf(before: ReadonlyMap<string, string>, after: ReadonlyMap<string, string>): Input {
  const names = [...new Set([...before.keys(), ...after.keys()])].filter((name) => !name.includes('event_loop'));
  const valuesOf = (name: string): string => `${before.get(name) ?? '_'} `.repeat(7) + `${after.get(name) ?? '_'} `.repeat(4);
  return Object.fromEntries(names.map((name) => [name, valuesOf(name).trim()]));
}

describe.skipIf(missingPrograms('promtool').length > 0)('the alerts of deploy/prometheus', () => {
  it('all have a case', () => {
    const { groups } = parse(readFileSync(RULES, 'utf8')) as { groups: readonly { rules: readonly { alert: string }[] }[] };
    expect(groups.flatMap(({ rules }) => rules.map(({ alert }) => alert))).toEqual(Object.keys(CASES));
  });

  it.each(Object.entries(CASES))('%s fires for its cause, and not without it', (alert, [firing, quiet]) => {
    expectFiring({ ...(alert !== 'LictorNoLeader' && LEADS), ...firing }, [alert]);
    expectFiring({ ...LEADS, ...quiet }, []);
  });

  it('LictorNoLeader fires when all servers are down', () => {
    expectFiring({ consul_server_isLeader: '1x7 stale' }, ['LictorNoLeader']);
  });

  it.each(['', 'https://git.example.com/lictor/'])('link to their remedies below the base "%s"', (base) => {
    const annotations = { summary: '0 servers lead, and not one: writes fail', runbook_url: `${base}docs/disaster-recovery.md#no-leader` };
    const alert = { exp_labels: { severity: 'critical' }, exp_annotations: annotations };
    expectPassing({
      interval: '1m',
      external_labels: base === '' ? {} : { lictor_source: base },
      alert_rule_test: [{ alertname: 'LictorNoLeader', eval_time: '2m', exp_alerts: [alert] }],
    });
  });

  it('are quiet for a live cluster, and fire at the first call that finds its server gone', async () => {
    const hcl = 'telemetry { prometheus_retention_time = "1ms" } performance { rpc_hold_timeout = "500ms" }';
    const cluster = await startCluster({ servers: 1, clients: 1, hcl });
    onTestFinished(() => cluster.stop());
    const [server = expect.unreachable()] = cluster.servers;
    const [client = expect.unreachable()] = cluster.clients;
    const errorsOf = async (): Promise<number> => Number((await scrape(server)).get('consul_rpc_request_error'));
    const errors = await errorsOf();
    const refused = await fetch(`${server.httpAddress}/v1/kv/a?acquire=00000000-0000-4000-8000-000000000001`, { method: 'PUT' });
    expect(refused.status).toBe(500);
    expect(await errorsOf()).toBeGreaterThan(errors);
    const healthy = await scrape(server);
    expectFiring(historyOf(healthy, healthy), []);

    const before = await scrape(client);
    await server.kill();
    await expect(client.client.kv.get('a')).rejects.toThrow(/./);
    expectFiring(historyOf(before, await scrape(client)), ['LictorClientWithoutServers', 'LictorNoLeader']);
  }, 60_000);
});
