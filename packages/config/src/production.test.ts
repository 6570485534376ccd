import { describe, expect, it } from 'vitest';
import { checkProductionFiles, PRODUCTION_RULES } from './production.ts';
import { loadTexts } from './testing/environment.ts';

const COMMON = `
  data_dir = "/var/lib/lictor"
  encrypt = "${Buffer.alloc(32).toString('base64')}"
  default_intention_policy = "deny"
  acl { enabled = true default_policy = "deny" tokens { agent = "own" } }
  tls { defaults { ca_file = "ca.pem" cert_file = "cert.pem" key_file = "key.pem" verify_server_hostname = true } }`;
const CLIENT = `${COMMON} retry_join = ["10.0.0.1"]`;
const WITHOUT_SNAPSHOTS = `${CLIENT}
  server = true
  bootstrap_expect = 3
  autopilot { min_quorum = 3 }
  performance { raft_multiplier = 1 }
  tls { internal_rpc { verify_incoming = true } }`;
const SERVER = `${WITHOUT_SNAPSHOTS} snapshots { local_storage { path = "/var/lib/lictor/snapshots" } }`;

/** Each change of a sound configuration, with all rules that it breaks. */
const CASES: readonly (readonly [change: string, broken: readonly string[], base: string])[] = [
  ['', [], SERVER],
  ['', [], CLIENT],
  ['acl { enabled = false }', ['acl'], CLIENT],
  ['acl { default_policy = "allow" }', ['acl'], CLIENT],
  ['acl { log_only = true }', ['acl-log-only'], CLIENT],
  ['acl { down_policy = "allow" }', ['acl-down-policy'], CLIENT],
  ['acl { down_policy = "deny" }', [], CLIENT],
  ['acl_token = "shared"', ['default-token'], CLIENT],
  ['acl { tokens { initial_management = "own" } }', ['management-token'], SERVER],
  ['acl { tokens { initial_management = "other" } }', [], SERVER],
  ['default_intention_policy = "allow"', ['intentions'], CLIENT],
  ['default_intention_policy = ""', [], CLIENT],
  ['default_intention_policy = "allow" connect { enabled = false }', [], CLIENT],
  ['encrypt = "" encrypt_verify_incoming = false', ['gossip-key'], CLIENT],
  ['encrypt_verify_incoming = false', ['gossip-verify'], CLIENT],
  ['encrypt_verify_outgoing = false', ['gossip-verify'], CLIENT],
  ['tls { internal_rpc { verify_outgoing = true verify_server_hostname = false } }', ['rpc-outgoing'], CLIENT],
  ['tls { internal_rpc { verify_incoming = false } }', ['rpc-incoming'], SERVER],
  ['client_addr = "127.0.0.1 10.0.0.5" ports { dns = -1 }', ['plain-http'], CLIENT],
  ['addresses { grpc = "::" } ports { grpc = 8502 }', ['plain-grpc'], CLIENT],
  [
    'client_addr = "0.0.0.0" addresses { http = "::1" grpc = "unix:///run/grpc" } ports { https = 8501 grpc = 8502 }',
    ['public-dns', 'https-incoming'],
    SERVER,
  ],
  ['addresses { https = "::" } ports { https = 8501 } tls { https { verify_incoming = true } }', [], SERVER],
  ['http_config { response_headers { "access-control-allow-origin" = "*" } }', ['cors'], CLIENT],
  ['http_config { response_headers { "Access-Control-Allow-Origin" = "https://ui.example" } }', [], CLIENT],
  ['tls { https { tls_cipher_suites = "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA" } }', ['tls-ciphers'], CLIENT],
  ['tls { https { tls_cipher_suites = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256" } }', [], CLIENT],
  ['enable_script_checks = true', ['remote-scripts'], CLIENT],
  ['enable_local_script_checks = true', [], CLIENT],
  ['disable_remote_exec = false', ['remote-exec'], CLIENT],
  ['enable_debug = true acl { enabled = false }', ['acl', 'debug'], CLIENT],
  ['enable_debug = true', [], CLIENT],
  ['audit { enabeld = true }', ['audit-log'], CLIENT],
  ['bootstrap_expect = 2', ['servers'], SERVER],
  ['bootstrap_expect = 1', ['bootstrap'], SERVER],
  ['autopilot { min_quorum = 2 }', ['min-quorum'], SERVER],
  ['autopilot { min_quorum = 0 cleanup_dead_servers = false }', [], SERVER],
  ['leave_on_terminate = true', ['server-leave'], SERVER],
  ['skip_leave_on_interrupt = false', ['server-leave'], SERVER],
  ['performance { raft_multiplier = 5 }', ['raft-multiplier'], SERVER],
  ['performance { raft_multiplier = 4 }', [], SERVER],
  ['', ['snapshot-schedule'], WITHOUT_SNAPSHOTS],
  ['bootstrap_expect = 0 read_replica = true leave_on_terminate = true', [], WITHOUT_SNAPSHOTS],
  ['', ['retry-join'], COMMON],
  ['data_dir = "/var/lib/../tmp"', ['data-dir'], CLIENT],
  ['data_dir = "/runtime/tmp"', [], CLIENT],
  ['snapshots { local_storage { path = "/tmp/snapshots" } }', ['data-dir'], SERVER],
];

function check(base: string, change = '', isDevMode = false): { broken: string[]; unchecked: string[] } {
  const config = loadTexts({ '/base.hcl': base, '/change.hcl': change }, { isDevMode });
  const { broken, unchecked } = checkProductionFiles({ ...config, hasGossipKey: !config.gossip.encryptKey.isEmpty });
  return { broken: broken.map(({ name }) => name), unchecked: unchecked.map(({ name }) => name) };
}

describe('the rules for production', () => {
  it.each(CASES)('find that %j breaks %j', (change, broken, base) => {
    expect(check(base, change)).toEqual({ broken, unchecked: [] });
  });

  it('find -dev', () => {
    expect(check('', '', true).broken).toContain('dev-mode');
  });

  it('each have a case, if files can break them', () => {
    const rules = PRODUCTION_RULES.filter((rule) => rule.isBrokenByAgent ?? rule.isBrokenByCluster);
    expect(rules.map(({ name }) => name)).toEqual(['dev-mode', ...new Set(CASES.flatMap(([, broken]) => broken))]);
  });

  it('leave the settings unchecked that auto_config supplies', () => {
    const client = `data_dir = "/var/lib/lictor" tls { defaults { ca_file = "ca.pem" verify_outgoing = true } }
      auto_config { enabled = true intro_token = "jwt" server_addresses = ["10.0.0.1"] }`;
    expect(check(client, 'disable_remote_exec = false')).toEqual({
      broken: ['remote-exec'],
      unchecked: ['acl', 'intentions', 'gossip-key', 'rpc-outgoing', 'retry-join'],
    });
  });
});
