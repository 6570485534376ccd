// The rules of `validate -production` and `doctor -production`. docs/production.md has a row for each.
import { normalize } from 'node:path/posix';
import type { AutopilotFields } from '@lictor/protocol/internal';
import { AUDIT_LOG_OFF } from './build/audit.ts';
import type { ListenAddress } from './built-config.ts';
import type { RuntimeConfig } from './runtime-config.ts';
import { isLoopbackAddress } from './sockaddr/index.ts';

export interface AgentSetup extends RuntimeConfig {
  /** The key can also be in the keyring file, which the configuration does not show. */
  readonly hasGossipKey: boolean;
}

/** The settings that files give only to a new cluster. A running cluster has stored its own. */
export interface ClusterSetup extends Pick<AutopilotFields, 'CleanupDeadServers' | 'MinQuorum'> {
  readonly voters: number;
}

/** Whether a token in use has more permissions than it should. Only a running agent can resolve its tokens. */
export interface TokenSetup {
  readonly hasDefaultToken: boolean;
  readonly hasManagementToken: boolean;
  /** Whether another token can write every node or every service. */
  readonly hasBroadToken: boolean;
}

/** The access that the cluster's stored data grants, whatever the agents' files say. */
export interface AccessSetup {
  readonly hasAnonymousAccess: boolean;
  readonly allowsAllCalls: boolean;
  readonly usesAuditMode: boolean;
  readonly allowsPermissiveTls: boolean;
}

/** A rule has at least one of the tests. Its texts quote no value, so that the name alone can stand for a finding. */
export interface ProductionRule {
  /** The name never changes, because scripts skip the rule by it and agents send it to each other. */
  readonly name: string;
  readonly problem: string;
  readonly remedy: string;
  /** Whether `auto_config` supplies the setting, so that the files of such a client do not decide the rule. */
  readonly isFetchable?: boolean;
  /** The option with the addresses that the rule examines. A template in it can give other addresses on the agent's machine. */
  readonly addressKey?: string;
  readonly isBrokenByAgent?: (agent: AgentSetup) => boolean;
  readonly isBrokenByCluster?: (cluster: ClusterSetup) => boolean;
  readonly isBrokenByTokens?: (tokens: TokenSetup) => boolean;
  readonly isBrokenByAccess?: (access: AccessSetup) => boolean;
}

/** The fewest voters of which one can fail. */
const MIN_VOTERS = 3;
/** The election timeout of the default `raft_multiplier`. */
const SLOW_ELECTION_MS = 5000;
const TEMPORARY_FOLDER = /^(?:\/private)?\/(?:tmp|var\/tmp|run|var\/run|dev\/shm)(?:\/|$)/;
/** OpenSSL's names of the CBC suites end in `-SHA`, and those of the others in `-SHA256` or `-SHA384`. */
const CBC_SUITE = /-SHA(?::|$)/;
/** Any page can take the origin `null`, by making its requests from a sandboxed frame. */
const ANY_ORIGIN = /^\s*(?:\*|null)\s*$/;

/** The rules against insecure settings, and from `servers` on those against fragile ones. */
export const PRODUCTION_RULES: readonly ProductionRule[] = [
  {
    name: 'dev-mode',
    problem: 'The agent runs with -dev, and loses all data when it stops.',
    remedy: 'Start it without -dev, for example with the files that `lictor init` writes.',
    isBrokenByAgent: ({ devMode }) => devMode,
  },
  {
    name: 'acl',
    problem: 'ACLs do not deny by default, so a caller without a token can read and change the data of the cluster.',
    remedy:
      'Set `acl.enabled = true` and `acl.default_policy = "deny"`. On a running cluster, begin with `acl.log_only = true` to find the callers that lack a token.',
    isFetchable: true,
    isBrokenByAgent: ({ aclEnabled, aclDefaultPolicy }) => !aclEnabled || aclDefaultPolicy === 'allow',
  },
  {
    name: 'acl-log-only',
    problem: 'Requests that ACLs would refuse are carried out.',
    remedy: 'Grant the rules that `lictor acl learn list` shows as missing and that you approve, and then remove `acl.log_only`.',
    isBrokenByAgent: ({ aclOptions }) => aclOptions.isLogOnly,
  },
  {
    name: 'acl-down-policy',
    problem: 'Any token is accepted while the servers cannot be reached.',
    remedy: 'Set `acl.down_policy = "extend-cache"`, with which known tokens keep working.',
    isBrokenByAgent: ({ aclEnabled, aclOptions }) => aclEnabled && aclOptions.downPolicy === 'allow',
  },
  {
    name: 'default-token',
    problem: "Every caller without a token gets the rights of the agent's default token.",
    remedy: 'Give each program a token of its own, set `acl.tokens.agent` and `acl.tokens.dns`, and remove `acl.tokens.default`.',
    isBrokenByAgent: ({ aclEnabled, tokens }) => aclEnabled && !tokens.default.isEmpty,
    isBrokenByTokens: ({ hasDefaultToken }) => hasDefaultToken,
  },
  {
    name: 'management-token',
    problem: 'The agent holds a management token, which may do everything, for itself or for a service or check.',
    remedy:
      'Use tokens with fewer rights in `acl.tokens` and in registrations, such as one from `lictor acl token create -node-identity NODE:DATACENTER`.',
    isBrokenByAgent: ({ tokens, aclOptions }) =>
      Object.values(tokens).some((token) => !token.isEmpty && token.reveal() === aclOptions.initialManagementToken.reveal()),
    isBrokenByTokens: ({ hasManagementToken }) => hasManagementToken,
  },
  {
    name: 'broad-token',
    problem: 'The agent holds a token that can write every node or act as every service.',
    remedy: 'Give each node and service its own token, from `lictor acl token create` with `-node-identity` or `-service-identity`.',
    isBrokenByTokens: ({ hasBroadToken }) => hasBroadToken,
  },
  {
    name: 'anonymous-token',
    problem: 'The anonymous token has permissions, which every caller without a token gets.',
    remedy: 'Give each program its own token, set `acl.tokens.dns`, and remove the policies, roles and identities of the anonymous token.',
    isBrokenByAccess: ({ hasAnonymousAccess }) => hasAnonymousAccess,
  },
  {
    name: 'intentions',
    problem: 'Every service may call every other one unless an intention denies it.',
    remedy: 'Allow the calls that you need, which `lictor intention suggest` lists, and set `default_intention_policy = "deny"`.',
    isFetchable: true,
    isBrokenByAgent: ({ connect, serverSettings }) => connect.enabled && serverSettings.defaultIntentionPolicy === 'allow',
  },
  {
    name: 'allow-all',
    problem: 'An intention allows calls from every service to every service.',
    remedy: "Allow the calls that you need, which `lictor intention suggest` lists, and run `lictor intention delete '*' '*'`.",
    isBrokenByAccess: ({ allowsAllCalls }) => allowsAllCalls,
  },
  {
    name: 'audit-mode',
    problem: 'Audit mode lets calls through that intentions would deny.',
    remedy: 'List what is audited with `lictor intention audit`, and enforce each item with `-off`.',
    isBrokenByAccess: ({ usesAuditMode }) => usesAuditMode,
  },
  {
    name: 'permissive-mtls',
    problem: 'Services may accept calls without mutual TLS, to which no intention applies.',
    remedy: 'Remove `MutualTLSMode = "permissive"` from all config entries, and `AllowEnablingPermissiveMutualTLS` from the mesh entry.',
    isBrokenByAccess: ({ allowsPermissiveTls }) => allowsPermissiveTls,
  },
  {
    name: 'gossip-key',
    problem: 'Gossip is not encrypted, so any host that reaches its port can join and report members as failed.',
    remedy: 'Set `encrypt` on all agents to the same key from `lictor keygen`.',
    isFetchable: true,
    isBrokenByAgent: ({ hasGossipKey }) => !hasGossipKey,
  },
  {
    name: 'gossip-verify',
    problem: 'The agent accepts or sends gossip in plain text, although it has a key.',
    remedy: 'Set `encrypt_verify_outgoing = true` on all agents, and after that `encrypt_verify_incoming = true`.',
    isBrokenByAgent: ({ hasGossipKey, gossip }) => hasGossipKey && !(gossip.verifyIncoming && gossip.verifyOutgoing),
  },
  {
    name: 'rpc-outgoing',
    problem: 'The agent does not verify the names of servers by TLS, so another host can pose as a server and read tokens.',
    remedy:
      'Give the servers certificates from `lictor tls cert create -server`, and set `ca_file` and `verify_server_hostname = true` in `tls.internal_rpc`.',
    isFetchable: true,
    isBrokenByAgent: ({ internalRpcTls: tls }) => !tls.verifyServerHostname || (tls.caFile === '' && tls.caPath === ''),
  },
  {
    name: 'rpc-incoming',
    problem: 'The server accepts RPC and Raft from callers without a certificate.',
    remedy: 'Set `tls.internal_rpc.verify_incoming = true` once all agents have certificates.',
    isBrokenByAgent: ({ server, internalRpcTls }) => server && !internalRpcTls.verifyIncoming,
  },
  {
    name: 'plain-http',
    problem: 'The HTTP API listens beyond loopback without TLS, so tokens cross the network in plain text.',
    remedy: 'Set `addresses.http = "127.0.0.1"`, and serve other machines on `ports.https`.',
    addressKey: 'addresses.http',
    isBrokenByAgent: ({ httpListen }) => httpListen.some(isBeyondLoopback),
  },
  {
    name: 'plain-grpc',
    problem: 'gRPC listens beyond loopback without TLS, so tokens and the keys of proxies cross the network in plain text.',
    remedy: 'Set `addresses.grpc = "127.0.0.1"`, and serve other machines on `ports.grpc_tls`.',
    addressKey: 'addresses.grpc',
    isBrokenByAgent: ({ grpcListen }) => grpcListen.some(isBeyondLoopback),
  },
  {
    name: 'public-dns',
    problem: 'DNS listens beyond loopback, so other hosts can look up services, and use any recursors, without a token.',
    remedy: 'Set `addresses.dns = "127.0.0.1"`. Skip this rule if a firewall admits only your own resolvers.',
    addressKey: 'addresses.dns',
    isBrokenByAgent: ({ dnsListen }) => dnsListen.some(isBeyondLoopback),
  },
  {
    name: 'https-incoming',
    problem: 'HTTPS listens beyond loopback and requires no client certificate, so a stolen token works from any host.',
    remedy: 'Give the callers certificates from `lictor tls cert create -cli`, and set `tls.https.verify_incoming = true`.',
    addressKey: 'addresses.https',
    isBrokenByAgent: ({ httpsListen, http }) => httpsListen.some(isBeyondLoopback) && !http.verifyIncoming,
  },
  {
    name: 'cors',
    problem: 'Any web page can call the HTTP API through a browser that reaches the agent.',
    remedy: 'Name one origin in `Access-Control-Allow-Origin` of `http_config.response_headers`, or remove that header.',
    isBrokenByAgent: ({ http }) =>
      Object.entries(http.responseHeaders).some(([name, value]) => /^access-control-allow-origin$/i.test(name) && ANY_ORIGIN.test(value)),
  },
  {
    name: 'tls-ciphers',
    problem: 'The configured cipher suites include CBC, which is prone to timing attacks.',
    remedy: 'Keep only suites with GCM or CHACHA20 in `tls_cipher_suites`.',
    isBrokenByAgent: ({ http, grpc, internalRpcTls }) => [http, grpc.tls, internalRpcTls].some(({ ciphers }) => CBC_SUITE.test(ciphers)),
  },
  {
    name: 'remote-scripts',
    problem: 'A caller that may register a check can run commands on the machine.',
    remedy: 'Replace `enable_script_checks` with `enable_local_script_checks`, and define script checks in files.',
    isBrokenByAgent: ({ enableScriptChecks }) => enableScriptChecks,
  },
  {
    name: 'remote-exec',
    problem: 'A caller that may use `lictor exec` through any agent can run commands on the machine.',
    remedy: 'Set `disable_remote_exec = true`.',
    isBrokenByAgent: ({ enableRemoteExec }) => enableRemoteExec,
  },
  {
    name: 'debug',
    problem: 'Any caller of the HTTP API can profile the agent, which slows it down.',
    remedy: 'Remove `enable_debug`. With ACLs, a token with operator:read gets profiles without it.',
    isFetchable: true,
    isBrokenByAgent: ({ enableDebug, aclEnabled }) => enableDebug && !aclEnabled,
  },
  {
    name: 'audit-log',
    problem: 'The `audit` block is invalid, so the agent writes no audit log.',
    remedy: 'Fix the mistake that `lictor validate` reports for the block.',
    isBrokenByAgent: ({ warnings }) => warnings.some((warning) => warning.startsWith(AUDIT_LOG_OFF)),
  },
  {
    name: 'servers',
    problem: 'The cluster has fewer than three voters, so the failure of one stops all writes.',
    remedy: 'Run three or five servers, with their number in `bootstrap_expect`.',
    isBrokenByCluster: ({ voters }) => voters < MIN_VOTERS,
  },
  {
    name: 'bootstrap',
    problem: 'The server forms a new cluster alone whenever it starts without data.',
    remedy: 'Run three or five servers, with their number in `bootstrap_expect` and without `bootstrap`.',
    isBrokenByAgent: ({ bootstrap }) => bootstrap,
  },
  {
    name: 'min-quorum',
    problem: 'Autopilot may remove a server that only restarts, and so leave too few voters for the next restart.',
    remedy:
      'Set `autopilot.min_quorum` to the number of voters. A running cluster takes it only from `lictor operator autopilot set-config -min-quorum=NUMBER`.',
    isBrokenByCluster: ({ voters, CleanupDeadServers, MinQuorum }) => voters >= MIN_VOTERS && CleanupDeadServers && MinQuorum < MIN_VOTERS,
  },
  {
    name: 'server-leave',
    problem: 'The server gives up its vote when a signal stops it, so each restart shrinks the cluster.',
    remedy: 'Remove `leave_on_terminate` and `skip_leave_on_interrupt`, and retire a server with `lictor leave`.',
    isBrokenByAgent: ({ server, serverSettings, leaveOnTerminate, skipLeaveOnInterrupt }) =>
      server && !serverSettings.isReadReplica && (leaveOnTerminate || !skipLeaveOnInterrupt),
  },
  {
    name: 'raft-multiplier',
    problem: 'Writes wait for five seconds or more when the leader fails.',
    remedy: 'Set `performance.raft_multiplier = 1` on all servers, or up to 4 on slow machines.',
    isBrokenByAgent: ({ server, serverSettings }) => server && serverSettings.raftTiming.electionTimeoutMs >= SLOW_ELECTION_MS,
  },
  {
    name: 'snapshot-schedule',
    problem: 'The server saves no backups while it leads.',
    remedy: 'Set `snapshots.local_storage.path` or `snapshots.aws_storage.s3_bucket`.',
    isBrokenByAgent: ({ server, serverSettings, snapshots }) => server && !serverSettings.isReadReplica && snapshots === undefined,
  },
  {
    name: 'retry-join',
    problem: 'The agent does not find its cluster after it has left or lost its data.',
    remedy: 'List all servers in `retry_join`.',
    isFetchable: true,
    isBrokenByAgent: ({ gossip, serverSettings }) => gossip.lan.join.addresses.length === 0 && !serverSettings.isBootstrap,
  },
  {
    name: 'data-dir',
    problem: 'Data or snapshots are in a temporary folder, which the system may empty.',
    remedy: 'Stop the agent, move them to a folder such as /var/lib/lictor, and change `data_dir` or `snapshots.local_storage.path`.',
    isBrokenByAgent: ({ dataDir, server, snapshots }) =>
      (dataDir !== null && isTemporary(dataDir)) || (server && snapshots?.storage.kind === 'folder' && isTemporary(snapshots.storage.path)),
  },
];

/** Applies the rules to the files of an agent that need not run. The `unchecked` rules depend on settings that it fetches at its start. */
export function checkProductionFiles(agent: AgentSetup): Readonly<Record<'broken' | 'unchecked', readonly ProductionRule[]>> {
  const cluster = { ...agent.serverSettings.autopilot, voters: agent.bootstrapExpect };
  const found = PRODUCTION_RULES.filter(
    (rule) => rule.isBrokenByAgent?.(agent) ?? (cluster.voters > 0 && rule.isBrokenByCluster?.(cluster)),
  );
  const { broken = [], unchecked = [] } = Object.groupBy(found, ({ isFetchable }) =>
    isFetchable && agent.autoConfig !== undefined ? 'unchecked' : 'broken',
  );
  return { broken, unchecked };
}

function isBeyondLoopback(address: ListenAddress): boolean {
  return 'host' in address && !isLoopbackAddress(address.host);
}

function isTemporary(path: string): boolean {
  return TEMPORARY_FOLDER.test(normalize(path));
}
