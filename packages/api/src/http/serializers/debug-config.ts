import { hideUrlPassword, joinHostPort } from '@lictor/base';
import { hideDiscoverySecrets, type ListenAddress, type RuntimeConfig } from '@lictor/config/internal';
import { COMMON_CA_CONFIG_KEYS, SECRET_LOGIN_PARAMS } from '@lictor/pki/internal';
import { foldKey, formatDuration, Secret } from '@lictor/protocol/internal';
import type { BuildInfo } from '../deps.ts';

const HIDDEN = 'hidden';
/** Matches names in free-form configuration whose values are credentials. */
const SECRET_KEY = /token|secret|password|privatekey|private_key|encrypt|credential/i;
/** Matches those of them that only describe a credential, or name its file. */
const PUBLIC_KEY = /(?:path|file|type|bits)$/i;
const OWN_CA_PROVIDERS = ['consul', 'vault', 'aws-pca'];

/**
 * The configuration in force with Consul's names, as DebugConfig of GET /v1/agent/self. It never contains credentials: tokens are shown as
 * `hidden`, and so are values in the CA provider's configuration whose name suggests a credential (CVE-2020-28053).
 */
export function debugConfigJson(config: RuntimeConfig, build: BuildInfo): object {
  return { ...identity(config, build), ...network(config), ...dns(config), ...limits(config), ...features(config) };
}

function identity(config: RuntimeConfig, build: BuildInfo): object {
  return {
    ACLResolverSettings: {
      ACLDefaultPolicy: config.aclDefaultPolicy,
      ACLDownPolicy: config.aclOptions.downPolicy,
      ACLLogOnly: config.aclOptions.isLogOnly,
      ACLsEnabled: config.aclEnabled,
      Datacenter: config.datacenter,
    },
    ACLTokens: hideTokens(config),
    ACLsEnabled: config.aclEnabled,
    Bootstrap: config.bootstrap,
    BootstrapExpect: config.bootstrapExpect,
    BuildDate: build.buildDate,
    DataDir: config.dataDir ?? '',
    Datacenter: config.datacenter,
    DevMode: config.devMode,
    EncryptKey: HIDDEN,
    NodeID: config.nodeId,
    NodeMeta: config.nodeMeta,
    NodeName: config.nodeName,
    PidFile: config.pidFile,
    PrimaryDatacenter: config.primaryDatacenter,
    Revision: build.revision,
    ServerMode: config.server,
    TaggedAddresses: config.taggedAddresses,
    Version: build.version,
    VersionPrerelease: build.prerelease,
  };
}

function hideTokens(config: RuntimeConfig): object {
  const names = Object.keys(config.tokens).map(
    (kind) => `ACL${kind === 'dns' ? 'DNS' : kind.charAt(0).toUpperCase() + kind.slice(1)}Token`,
  );
  return Object.fromEntries(names.map((name) => [name, HIDDEN]));
}

function network(config: RuntimeConfig): object {
  const { ports } = config;
  return {
    AdvertiseAddrLAN: config.advertiseAddress,
    AdvertiseAddrWAN: config.taggedAddresses['wan'] ?? config.advertiseAddress,
    AllowWriteHTTPFrom: config.http.allowWriteFrom,
    AutoConfig: {
      Authorizer: { Enabled: config.serverSettings.autoConfigAuthorization !== undefined },
      Enabled: config.autoConfig !== undefined,
    },
    AutoEncryptAllowTLS: config.autoEncrypt.allowTls,
    AutoEncryptDNSSAN: config.autoEncrypt.dnsSans,
    AutoEncryptIPSAN: config.autoEncrypt.ipSans,
    AutoEncryptTLS: config.autoEncrypt.tls,
    BindAddr: config.bindAddress,
    ClientAddrs: config.clientAddresses,
    ExposeMaxPort: config.exposePorts.max,
    ExposeMinPort: config.exposePorts.min,
    GRPCAddrs: config.grpcListen.map(addressText),
    GRPCPort: ports.grpc,
    GRPCTLSAddrs: config.grpcTlsListen.map(addressText),
    GRPCTLSPort: ports.grpcTls,
    HTTPAddrs: config.httpListen.map(addressText),
    HTTPBlockEndpoints: config.http.blockEndpoints,
    HTTPMaxConnsPerClient: config.http.maxConnectionsPerClient,
    HTTPMaxHeaderBytes: config.http.maxHeaderBytes,
    HTTPPort: ports.http,
    HTTPResponseHeaders: config.http.responseHeaders,
    HTTPSAddrs: config.httpsListen.map(addressText),
    HTTPSHandshakeTimeout: formatDuration(config.http.handshakeTimeoutMs),
    HTTPSPort: ports.https,
    HTTPUseCache: config.http.useCache,
    RPCAdvertiseAddr: tcp(config.advertiseAddress, ports.server),
    RPCBindAddr: tcp(config.bindAddress, ports.server),
    RetryJoinLAN: config.gossip.lan.join.addresses.map(hideDiscoverySecrets),
    SerfAdvertiseAddrLAN: tcp(config.advertiseAddress, ports.serfLan),
    SerfAdvertiseAddrWAN: tcp(config.taggedAddresses['wan'] ?? config.advertiseAddress, ports.serfWan),
    SerfBindAddrLAN: tcp(config.bindAddress, ports.serfLan),
    SerfBindAddrWAN: tcp(config.bindAddress, ports.serfWan),
    SerfPortLAN: ports.serfLan,
    SerfPortWAN: ports.serfWan,
    ServerPort: ports.server,
  };
}

function dns(config: RuntimeConfig): object {
  const { dns: settings } = config;
  return {
    DNSARecordLimit: settings.aRecordLimit,
    DNSAddrs: config.dnsListen.flatMap(({ host, port }) => [`tcp://${joinHostPort(host, port)}`, `udp://${joinHostPort(host, port)}`]),
    DNSAllowStale: settings.allowStale,
    DNSAltDomain: config.altDomain,
    DNSCacheMaxAge: formatDuration(settings.cacheMaxAgeMs),
    DNSDisableCompression: settings.disableCompression,
    DNSDomain: config.domain,
    DNSEnableTruncate: settings.enableTruncate,
    DNSMaxStale: formatDuration(settings.maxStaleMs),
    DNSNodeMetaTXT: settings.nodeMetaTxt,
    DNSNodeTTL: formatDuration(settings.nodeTtlMs),
    DNSOnlyPassing: settings.onlyPassing,
    DNSPort: config.ports.dns,
    DNSRecursorStrategy: settings.recursorStrategy,
    DNSRecursorTimeout: formatDuration(settings.recursorTimeoutMs),
    DNSRecursors: settings.recursors,
    DNSSOA: { Expire: settings.soa.expire, Minttl: settings.soa.minTtl, Refresh: settings.soa.refresh, Retry: settings.soa.retry },
    DNSServiceTTL: Object.fromEntries(Object.entries(settings.serviceTtlMs).map(([name, ttlMs]) => [name, formatDuration(ttlMs)])),
    DNSUDPAnswerLimit: settings.udpAnswerLimit,
    DNSUseCache: settings.useCache,
  };
}

function limits(config: RuntimeConfig): object {
  return {
    CheckOutputMaxSize: config.checkOutputMaxBytes,
    CheckUpdateInterval: formatDuration(config.checkUpdateIntervalMs),
    ConnectSidecarMaxPort: config.sidecarPorts.max,
    ConnectSidecarMinPort: config.sidecarPorts.min,
    DefaultQueryTime: formatDuration(config.defaultQueryTimeMs),
    DiscoveryMaxStale: formatDuration(config.discoveryMaxStaleMs),
    KVMaxValueSize: config.limits.kvMaxValueBytes,
    MaxQueryTime: formatDuration(config.maxQueryTimeMs),
    RPCClientTimeout: formatDuration(config.limits.rpcClientTimeoutMs),
    SessionTTLMin: formatDuration(config.sessionTtlMinMs),
    TxnMaxReqLen: config.limits.txnMaxRequestBytes,
  };
}

function features(config: RuntimeConfig): object {
  return {
    ConnectCAConfig: caConfigJson(config.connect),
    ConnectCAProvider: config.connect.caProvider,
    ConnectEnabled: config.connect.enabled,
    DefaultIntentionPolicy: config.defaultIntentionPolicy,
    DiscardCheckOutput: config.discardCheckOutput,
    EnableCentralServiceConfig: config.enableCentralServiceConfig,
    EnableDebug: config.enableDebug,
    EnableLocalScriptChecks: config.enableLocalScriptChecks,
    EnableRemoteScriptChecks: config.enableScriptChecks,
    LeaveOnTerm: config.leaveOnTerminate,
    Logging: {
      LogFilePath: config.log.file,
      LogJSON: config.log.json,
      LogLevel: config.log.level.toUpperCase(),
      LogRotateBytes: config.log.rotateBytes,
      LogRotateDuration: formatDuration(config.log.rotateDurationMs),
      LogRotateMaxFiles: config.log.rotateMaxFiles,
    },
    SkipLeaveOnInt: config.skipLeaveOnInterrupt,
    TranslateWANAddrs: config.translateWanAddresses,
    Telemetry: {
      DisableHostname: config.telemetry.disableHostname,
      DogstatsdAddr: config.telemetry.dogstatsdAddress,
      DogstatsdTags: config.telemetry.dogstatsdTags,
      FilterDefault: config.telemetry.filterDefault,
      MetricsPrefix: config.telemetry.metricsPrefix,
      PrometheusOpts: { Expiration: formatDuration(config.telemetry.prometheusRetentionMs) },
      StatsdAddr: config.telemetry.statsdAddress,
      StatsiteAddr: config.telemetry.statsiteAddress,
    },
    UIConfig: { ContentPath: config.ui.contentPath, Dir: config.ui.dir, Enabled: config.ui.enabled },
  };
}

function tcp(host: string, port: number): string {
  return `tcp://${joinHostPort(host, port)}`;
}

function addressText(address: ListenAddress): string {
  return 'socketPath' in address ? `unix://${address.socketPath}` : `tcp://${joinHostPort(address.host, address.port)}`;
}

/** Only a plug-in knows which of its own keys are secret, so all of them are hidden. */
function caConfigJson({ caProvider, caConfig }: RuntimeConfig['connect']): unknown {
  if (OWN_CA_PROVIDERS.includes(caProvider)) return hideSecrets(caConfig);
  const isCommon = (key: string): boolean => COMMON_CA_CONFIG_KEYS.some((common) => foldKey(common) === foldKey(key));
  return Object.fromEntries(Object.entries(caConfig).map(([key, value]) => [key, isCommon(key) ? value : HIDDEN]));
}

function hideSecrets(value: unknown, key = ''): unknown {
  const isSecret = SECRET_LOGIN_PARAMS.some((name) => foldKey(name) === foldKey(key)) || (SECRET_KEY.test(key) && !PUBLIC_KEY.test(key));
  if (value instanceof Secret || (isSecret && value !== '' && value !== null)) return HIDDEN;
  if (typeof value === 'string') return value.includes('PRIVATE KEY-----') ? HIDDEN : hideUrlPassword(value);
  if (Array.isArray(value)) return value.map((item) => hideSecrets(item));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, hideSecrets(item, name)]));
}
