import { DEV_RAFT_TIMING } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { loadTexts } from '../testing/environment.ts';

const load = (hcl: string, isDevMode = false) =>
  loadTexts({ '/a.hcl': `server = true bind_addr = "10.0.0.5" data_dir = "/data" ${hcl}` }, { isDevMode }).serverSettings;

describe('the settings of a server', () => {
  it('have the names and units in which the server takes them', () => {
    const settings = load(`ports { server = 9300 grpc = -1 } advertise_addr = "::2" bootstrap_expect = 3 raft_snapshot_interval = "1m"
      performance { raft_multiplier = 2 } autopilot { min_quorum = 3 } limits { rpc_max_conns_per_client = 7 }`);
    expect(settings).toMatchObject({
      rpcAddress: '[::2]:9300',
      grpcPort: 0,
      grpcTlsPort: 8503,
      network: { rpcHost: '10.0.0.5', rpcPort: 9300, bootstrapExpect: 3, limits: { handshakeTimeoutMs: 5000, maxConnectionsPerClient: 7 } },
      isBootstrap: false,
      raftTiming: { heartbeatMs: 200, electionTimeoutMs: 2000, leaseMs: 1000 },
      snapshotIntervalMs: 60_000,
      autopilot: { MinQuorum: 3, CleanupDeadServers: true },
      caConfig: null,
      defaultIntentionPolicy: 'allow',
    });
  });

  it('are those of a lone server that elects itself at once with -dev', () => {
    expect(load('', true)).toMatchObject({ isBootstrap: true, raftTiming: DEV_RAFT_TIMING });
  });

  it('make the leader write coordinates every 5 s, and with -dev every 100 ms, as in Consul', () => {
    expect([load('').coordinatePeriodMs, load('', true).coordinatePeriodMs]).toEqual([5000, 100]);
  });

  it('have the CA configuration in the form of the API', () => {
    expect(load('connect { ca_config { leaf_cert_ttl = "80h" csr_max_per_second = 5 } }').caConfig).toMatchObject({
      Provider: 'consul',
      Config: { LeafCertTTL: '80h', CSRMaxPerSecond: 5 },
    });
  });

  it('decide without an intention by default_intention_policy, and else by the default of ACLs', () => {
    const policies = ['default_intention_policy = "deny"', 'acl { default_policy = "deny" }', ''].map(
      (hcl) => load(hcl).defaultIntentionPolicy,
    );
    expect(policies).toEqual(['deny', 'deny', 'allow']);
  });
});
