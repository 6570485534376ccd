import { FakeClock } from '@lictor/base/testing';
import { MetricsRegistry, type RegistryOptions } from '@lictor/telemetry';
import { describe, expect, it } from 'vitest';
import { listKnownMetrics } from './catalog.ts';

function createRegistry(clock: FakeClock, options: Partial<RegistryOptions> = {}): MetricsRegistry {
  const defaults = {
    prefix: 'consul',
    hostname: 'vm',
    disableHostname: false,
    prefixFilter: [],
    filterDefault: true,
    prometheusRetentionMs: 60_000,
  };
  return new MetricsRegistry({ ...defaults, clock, ...options });
}

describe('the page for Prometheus', () => {
  it.each([true, false])('has known series from the start and keeps them, with disable_hostname %s', async (disableHostname) => {
    const clock = new FakeClock();
    const registry = createRegistry(clock, { disableHostname, known: listKnownMetrics(true, ['lan']) });
    const lines = (): string[] => registry.prometheus().split('\n');
    const first = [
      'consul_client_rpc_failed 0',
      'consul_raft_state_leader 0',
      'consul_rpc_request_error 0',
      'consul_kvs_apply_count 0',
      'consul_serf_member_failed{network="lan"} 0',
    ];
    expect(lines()).toEqual(expect.arrayContaining([...first, 'consul_server_isLeader 0', 'consul_autopilot_healthy NaN']));
    for (const name of ['server.isLeader', 'autopilot.healthy', 'raft.leader.oldestLogAge']) registry.setGauge(name, 1);
    registry.setGauge('peering.healthy', 1, { peer_id: 'gone' });
    await clock.advance(61_000);
    const later = ['consul_server_isLeader 1', 'consul_autopilot_healthy 1', 'consul_raft_leader_oldestLogAge NaN'];
    expect(lines()).toEqual(expect.arrayContaining([...first, ...later]));
    expect(registry.prometheus()).not.toContain('peering_healthy');
  });

  it('has only the known series that the filter keeps, also after a reload', () => {
    const registry = createRegistry(new FakeClock(), { prefixFilter: ['-consul.cache'], known: listKnownMetrics(false, ['lan']) });
    registry.incrCounter('client.rpc', 3);
    expect(registry.prometheus()).not.toMatch(/consul_cache|consul_raft/);
    registry.setFilter(['-consul.serf'], true);
    expect(registry.prometheus()).not.toContain('consul_serf');
    expect(registry.prometheus().split('\n')).toEqual(expect.arrayContaining(['consul_cache_hit 0', 'consul_client_rpc 3']));
  });
});
