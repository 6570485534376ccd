import type { Clock, Logger, Metrics, Random, ServerRpc } from '@lictor/protocol';
import type { ServerAclConfig } from '../acl/config.ts';
import { createVerifiers } from '../auth-methods/verifiers.ts';
import { withPrimaryTokenReads } from '../acl/token-reads.ts';
import { DatacenterCalls } from '../forward/datacenters.ts';
import { Forwarder, type RemoteCalls } from '../forward/forwarder.ts';
import { Dispatcher } from './dispatcher.ts';
import { createEndpoints, type EndpointServices } from './endpoints/index.ts';
import type { TokenResolver } from './tokens.ts';

export interface CallsConfig {
  readonly datacenter: string;
  readonly nodeId: string;
  /** How long a call waits for a leader (`rpc_hold_timeout`). */
  readonly rpcHoldMs: number;
  readonly defaultQueryTimeMs: number;
  readonly maxQueryTimeMs: number;
  readonly sessionTtlMinMs: number;
  readonly domain?: string;
  readonly altDomain?: string;
  /** Whether connections without a matching intention are allowed. */
  readonly defaultIntentionPolicy: 'allow' | 'deny';
  /** Client agents can request certificates of the mesh's CA and call servers with them (`auto_encrypt.allow_tls`). */
  readonly autoEncryptAllowTls: boolean;
  /** Null or absent while ACLs are disabled. */
  readonly acl?: ServerAclConfig | null;
}

type FromConfig =
  | 'aclConfig'
  | 'verifierOf'
  | 'remoteDatacenters'
  | 'sessionTtlMinMs'
  | 'ingressPlace'
  | 'defaultIntentionPolicy'
  | 'autoEncrypt';

export interface CallsDeps extends Omit<EndpointServices, FromConfig> {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly tokens: TokenResolver;
  /** Calls to servers of this datacenter. */
  readonly remote: RemoteCalls;
  readonly toDatacenter: (datacenter: string) => RemoteCalls;
  /** The TLS settings that agents with certificates from `auto_encrypt` get; undefined without TLS. */
  readonly admission: { readonly caPems: readonly string[]; readonly verifiesServerHostname: boolean } | undefined;
}

export interface Calls {
  /** Answers calls itself or refuses them. */
  readonly dispatcher: Dispatcher;
  /** Answers calls itself, or forwards them to the leader or to another datacenter. */
  readonly forwarder: ServerRpc;
}

/** Creates what answers the calls of servers and agents. */
export function createCalls(config: CallsConfig, deps: CallsDeps): Calls {
  const { datacenter, nodeId, rpcHoldMs: holdMs, defaultQueryTimeMs: defaultWaitMs, maxQueryTimeMs: maxWaitMs } = config;
  const { remote, toDatacenter, admission } = deps;
  const logger = deps.logger.named('rpc');
  const retryLimits = { holdMs, defaultWaitMs, maxWaitMs };
  const datacenters = new DatacenterCalls(retryLimits, {
    ...deps,
    directory: deps.datacenters,
    call: (server, method, request, options) => toDatacenter(server.datacenter).call(server.address, method, request, options),
  });
  const endpoints = createEndpoints({
    ...deps,
    aclConfig: config.acl ?? undefined,
    verifierOf: createVerifiers(config.acl?.authMethodAllowedHosts ?? [], { ...deps, logger: deps.logger.named('acl') }),
    remoteDatacenters: datacenters,
    ingressPlace: config,
    sessionTtlMinMs: config.sessionTtlMinMs,
    defaultIntentionPolicy: config.defaultIntentionPolicy,
    autoEncrypt: {
      isAllowed: config.autoEncryptAllowTls,
      manualCaPems: () => admission?.caPems ?? [],
      verifiesServerHostname: admission?.verifiesServerHostname ?? false,
    },
  });
  const dispatcher = new Dispatcher({ datacenter, defaultWaitMs, maxWaitMs, hasAcls: Boolean(config.acl) }, endpoints, { ...deps, logger });
  const forwarder = new Forwarder({ datacenter, nodeId, ...retryLimits }, { ...deps, logger, local: dispatcher, remote, datacenters });
  return { dispatcher, forwarder: config.acl ? withPrimaryTokenReads(forwarder, config.acl, datacenter) : forwarder };
}
