import { type Cluster, type ClusterNode, HTTPS_PORT, isFirstServer, serversOf } from './cluster.ts';

/** The folders that the packages and their systemd units use. */
export const CONFIG_DIR = '/etc/lictor.d';
const DATA_DIR = '/var/lib/lictor';
/** The agent and the node proxy read a service's token from the same file in this folder. */
export const SERVICE_TOKEN_DIR = '/etc/lictor/service-tokens';

const JOINS_ONLY = '# This server joins an existing cluster, so it has no bootstrap_expect.';

const CLIENT_SETTINGS = `# The agent gets its certificate from the servers, and renews it by itself.
auto_encrypt { tls = true }
tls {
  defaults {
    ca_file         = "${CONFIG_DIR}/ca.pem"
    verify_outgoing = true
  }
  internal_rpc { verify_server_hostname = true }
}
`;

/** Returns the configuration of a node's agent in HCL. It contains no secret. */
export function renderAgentConfig(cluster: Cluster, node: ClusterNode): string {
  return `# Written by \`lictor init\`. Files whose names sort after this one's take precedence.
datacenter = "${cluster.datacenter}"
node_name  = "${node.name}"
server     = ${node.role === 'server'}
data_dir   = "${DATA_DIR}"
bind_addr  = "${node.address}"
retry_join = [${quotedPeersOf(cluster, node).join(', ')}]
encrypt    = { file = "gossip.key" }

# Plain HTTP and DNS serve only the programs of this machine.
client_addr = "127.0.0.1"
# A web page cannot reach plain HTTP under a name of its own. IP addresses are always allowed.
http_config { allowed_hosts = ["localhost"] }

# Requests are denied unless their token allows them, and calls between services unless an intention does.
acl {
  enabled                  = true
  default_policy           = "deny"
  enable_token_persistence = true
  tokens {
    agent = { file = "agent.token" }
    dns   = { file = "dns.token" }
  }
}
connect { enabled = true }
telemetry { prometheus_retention_time = "5m" }

${node.role === 'server' ? renderServerSettings(cluster, node) : CLIENT_SETTINGS}`;
}

/** Adds the cluster's later servers to an existing configuration. It changes single lines, because the operator may have edited others. */
export function updateAgentConfig(text: string, cluster: Cluster, node: ClusterNode): string {
  const withPeers = (written: string) => [...new Set([...(written.match(/"[^"]+"/g) ?? []), ...quotedPeersOf(cluster, node)])].join(', ');
  const joining = text.replace(/(?<=^retry_join *= \[)(?:"[\w.:-]+",? *)*(?=\])/m, withPeers);
  if (!isFirstServer(cluster, node)) return joining;
  const count = cluster.firstServers.length;
  const quorum = (written: string) => String(Math.max(count, Math.min(Number(written), serversOf(cluster).length)));
  return joining
    .replace(JOINS_ONLY, `bootstrap_expect = ${count}`)
    .replace(/(?<=^bootstrap_expect *= )[1-9]\d*/m, String(count))
    .replace(/(?<=^autopilot \{ min_quorum = )\d+/m, quorum);
}

function quotedPeersOf(cluster: Cluster, node: ClusterNode): string[] {
  return serversOf(cluster)
    .filter(({ name }) => name !== node.name)
    .map(({ address }) => `"${address}"`);
}

function renderServerSettings(cluster: Cluster, node: ClusterNode): string {
  const formation = isFirstServer(cluster, node) ? `bootstrap_expect = ${cluster.firstServers.length}` : JOINS_ONLY;
  return `auto_encrypt { allow_tls = true }
tls {
  defaults {
    ca_file         = "${CONFIG_DIR}/ca.pem"
    cert_file       = "${CONFIG_DIR}/cert.pem"
    key_file        = "${CONFIG_DIR}/key.pem"
    verify_incoming = true
    verify_outgoing = true
  }
  internal_rpc { verify_server_hostname = true }
}

# Operators reach the API from other machines with a certificate and a token.
addresses { https = "${node.address}" }
ports {
  https    = ${HTTPS_PORT}
  serf_wan = -1
}
ui_config { enabled = true }

${formation}
performance { raft_multiplier = 1 }
# A server keeps its vote while it restarts.
autopilot { min_quorum = ${serversOf(cluster).length} }

# These snapshots are lost with the disk. Copy them elsewhere, or replace local_storage with aws_storage.
snapshots {
  interval = "1h"
  retain   = 30
  local_storage { path = "${DATA_DIR}/snapshots" }
}
`;
}
