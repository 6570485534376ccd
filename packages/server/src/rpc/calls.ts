import type { Clock, Logger, Metrics, Random } from '@lictor/base';
import type { RequestLimits, ServerRpc } from '@lictor/protocol/internal';
import type { ServerAclConfig } from '../acl/config.ts';
import { withoutLocalToken } from '../acl/local-tokens.ts';
import { withPrimaryTokenReads } from '../acl/token-reads.ts';
import { createVerifiers } from '../auth-methods/verifiers.ts';
import { DEFAULT_CONSENSUS_CONFIG, type RaftConsensusConfig } from '../consensus/config.ts';
import { DatacenterCalls } from '../forward/datacenters.ts';
import { Forwarder, type RemoteCalls } from '../forward/forwarder.ts';
import { withCallTimes } from './call-times.ts';
import { Dispatcher } from './dispatcher.ts';
import { type AutoConfigAuthorization, IntroTokenAuthorizer } from './endpoints/auto-config/authorizer.ts';
import { createEndpoints, type EndpointServices } from './endpoints/index.ts';
import { withQueryMetrics } from './query-metrics.ts';
import { ReadIndex } from './read-index.ts';
import { NO_REQUEST_LIMITS, RequestLimiter } from './request-limiter.ts';
import type { TokenResolver } from './tokens.ts';

export interface CallsConfig extends RaftConsensusConfig {
  /** The name of this server's datacenter. Default: `dc1`. */
  readonly datacenter: string;
  /** The time in ms for which a call waits for a leader (`rpc_hold_timeout`). Default: 7,000. */
  readonly rpcHoldMs: number;
  /** The time in ms for which a blocking query waits when it names no time (`default_query_time`). Default: 300,000. */
  readonly defaultQueryTimeMs: number;
  /** The longest time in ms for which a blocking query waits, before jitter (`max_query_time`). Default: 600,000. */
  readonly maxQueryTimeMs: number;
  /** The shortest TTL in ms that a session may have (`session_ttl_min`). Default: 10,000. */
  readonly sessionTtlMinMs: number;
  /** The DNS domain, from which the default host names of ingress gateways are formed. Default: `consul.`. */
  readonly domain: string;
  /** A second DNS domain for the same purpose. Default: empty, for none. */
  readonly altDomain: string;
  /** The verdict for connections without a matching intention. Default: `allow`. */
  readonly defaultIntentionPolicy: 'allow' | 'deny';
  /**
   * Whether client agents can request certificates of the mesh's CA and call servers with them (`auto_encrypt.allow_tls`). Default: false.
   */
  readonly autoEncryptAllowTls: boolean;
  /** How the intro tokens of client agents are checked (`auto_config.authorization`). Default: null, which refuses them all. */
  readonly autoConfigAuthorization: AutoConfigAuthorization | null;
  /** The settings of the ACL system. Default: null, which disables ACLs. */
  readonly acl: ServerAclConfig | null;
  /** The rates at which this server takes reads and writes (`limits.request_limits`). Default: no limits. */
  readonly requestLimits: RequestLimits;
}

export const DEFAULT_CALLS_CONFIG: CallsConfig = {
  ...DEFAULT_CONSENSUS_CONFIG,
  datacenter: 'dc1',
  rpcHoldMs: 7000,
  defaultQueryTimeMs: 300_000,
  maxQueryTimeMs: 600_000,
  sessionTtlMinMs: 10_000,
  domain: 'consul.',
  altDomain: '',
  defaultIntentionPolicy: 'allow',
  autoEncryptAllowTls: false,
  autoConfigAuthorization: null,
  acl: null,
  requestLimits: NO_REQUEST_LIMITS,
};

type FromConfig =
  | 'aclConfig'
  | 'verifierOf'
  | 'introTokens'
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
  /** The addresses of the other living servers. */
  readonly otherAddresses: () => readonly string[];
  readonly toDatacenter: (datacenter: string) => RemoteCalls;
  /** The TLS settings that agents with certificates from `auto_encrypt` get; undefined without TLS. */
  readonly admission: { readonly caPems: readonly string[]; readonly verifiesServerHostname: boolean } | undefined;
}

export interface Calls {
  /** Answers calls on this server, and never forwards them. */
  readonly dispatcher: Dispatcher;
  /** Answers calls itself, or forwards them to the leader or to another datacenter. */
  readonly forwarder: ServerRpc;
  /** Checks `autoConfigAuthorization`, with code that is loaded on demand. @throws LictorError */
  readonly validate: () => Promise<void>;
  /** The dispatcher as other servers reach it, within the request limits. */
  readonly forServers: ServerRpc;
  /** The forwarder as agents reach it, within the request limits. */
  readonly forAgents: ServerRpc;
  readonly limiter: RequestLimiter;
  readonly readIndex: ReadIndex;
}

/** Creates the dispatcher and the forwarder, which answer the calls of servers and agents. */
export function createCalls(config: CallsConfig, deps: CallsDeps): Calls {
  const { datacenter, nodeId, rpcHoldMs: holdMs, defaultQueryTimeMs: defaultWaitMs, maxQueryTimeMs: maxWaitMs } = config;
  const { remote, toDatacenter, admission } = deps;
  const logger = deps.logger.named('rpc');
  const retryLimits = { holdMs, defaultWaitMs, maxWaitMs };
  const datacenters = new DatacenterCalls(retryLimits, {
    ...deps,
    directory: deps.datacenters,
    call: (server, method, request, options) =>
      toDatacenter(server.datacenter).call(server.address, method, request, withoutLocalToken(options, deps.store.plainReader())),
  });
  const { autoConfigAuthorization: authorization } = config;
  // `acl.auth_method_allowed_hosts` restricts what the API can make a server call. This issuer is in the server's own files.
  const introTokens = authorization ? new IntroTokenAuthorizer(authorization, createVerifiers([], { ...deps, logger })) : undefined;
  const endpoints = createEndpoints({
    ...deps,
    aclConfig: config.acl ?? undefined,
    verifierOf: createVerifiers(config.acl?.authMethodAllowedHosts ?? [], { ...deps, logger: deps.logger.named('acl') }),
    introTokens,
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
  const { acl } = config;
  const settings = [
    acl?.defaultPolicy,
    acl?.isLogOnly,
    acl?.hasKeyListPolicy,
    config.defaultIntentionPolicy,
    deps.connectCa !== null,
    config.domain,
    config.altDomain,
  ];
  const readIndex = new ReadIndex({ nodeId, settings: settings.join() }, deps);
  const dispatcher = new Dispatcher({ datacenter, defaultWaitMs, maxWaitMs, hasAcls: Boolean(config.acl) }, endpoints, {
    ...deps,
    logger,
    readIndex,
  });
  const local = withQueryMetrics(dispatcher, deps);
  const readsAsFollower = dispatcher.readsAsFollower.bind(dispatcher);
  const routed = new Forwarder({ datacenter, nodeId, ...retryLimits }, { ...deps, logger, local, readsAsFollower, remote, datacenters });
  const forwarder = config.acl ? withPrimaryTokenReads(routed, config.acl, datacenter) : routed;
  const limiter = new RequestLimiter(config.requestLimits, { ...deps, logger: deps.logger.named('rpc-rate-limit') });
  const entryTo = (server: ServerRpc): ServerRpc => limiter.guard(withCallTimes(server, datacenter, deps));
  const validate = async (): Promise<void> => introTokens?.validate();
  return { dispatcher, forwarder, limiter, readIndex, validate, forServers: entryTo(local), forAgents: entryTo(forwarder) };
}
