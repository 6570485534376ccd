import { readFileSync } from 'node:fs';
import type { LogLevel } from '@lictor/base';
import { NO_TOKEN, type Secret } from '@lictor/protocol/internal';

/** The settings of a dataplane. Each has the name and the meaning of a flag of `lictor dataplane`. */
export interface DataplaneSettings {
  /** Find the servers at this DNS name or IP address, or in the output of `exec=COMMAND`. Required. */
  readonly addresses: string;
  /** Connect to this gRPC port of the servers. Default: 8502. */
  readonly grpcPort: number;
  /** Use only `addresses`, as for servers behind a load balancer. Default: false. */
  readonly serverWatchDisabled: boolean;
  /** Run as sidecar, or as dns-proxy without a proxy. Default: sidecar. */
  readonly mode: 'sidecar' | 'dns-proxy';
  /** Run this kind of proxy: envoy or builtin. Default: envoy. */
  readonly proxy: 'envoy' | 'builtin';
  /** Name the node on which the proxy is registered. Default: none. */
  readonly proxyNodeName: string;
  /** Give the node by its ID instead of its name. Default: none. */
  readonly proxyNodeId: string;
  /** Run the proxy or gateway with this ID. Default: none. */
  readonly proxyId: string;
  /** Read the ID of the proxy from this file. Default: none. */
  readonly proxyIdPath: string;
  /** Run all proxies and gateways of the node that have these pairs in their meta, instead of the one with `proxyId`. Default: none. */
  readonly proxyMeta: Readonly<Record<string, string>>;
  /** The proxy's namespace in Consul Enterprise. Lictor's servers accept only `default`. Default: none. */
  readonly proxyNamespace: string;
  /** The proxy's admin partition in Consul Enterprise. Lictor's servers accept only `default`. Default: none. */
  readonly proxyPartition: string;
  /** Set the source of the ACL token: static or login. Default: static. */
  readonly credentialType: 'static' | 'login';
  /** Use this ACL token. Default: none. */
  readonly staticToken: Secret;
  /** Log in with this auth method. Default: none. */
  readonly loginAuthMethod: string;
  /** Present this bearer token to the auth method. It takes precedence over `loginBearerTokenPath`. Default: none. */
  readonly loginBearerToken: Secret;
  /** Read the bearer token from this file at each login. Default: none. */
  readonly loginBearerTokenPath: string;
  /** Log in at this datacenter. Default: none. */
  readonly loginDatacenter: string;
  /** Add these pairs to the description of the token that the login creates. Default: none. */
  readonly loginMeta: Readonly<Record<string, string>>;
  /** The auth method's namespace in Consul Enterprise. Lictor's servers accept only `default`. Default: none. */
  readonly loginNamespace: string;
  /** The auth method's admin partition in Consul Enterprise. Lictor's servers accept only `default`. Default: none. */
  readonly loginPartition: string;
  /** Connect to the servers without TLS. Default: false. */
  readonly tlsDisabled: boolean;
  /** Trust the CAs in this file or directory. Default: the machine's. */
  readonly caCerts: string;
  /** Trust the CAs in this PEM text, besides those of `caCerts`. Default: none. */
  readonly caCertsPem: string;
  /** Present the client certificate in this file. Default: none. */
  readonly tlsCert: string;
  /** Read the private key of `tlsCert` from this file. Default: none. */
  readonly tlsKey: string;
  /** Require this name in the servers' certificates. Default: `addresses`. */
  readonly tlsServerName: string;
  /** Do not verify the servers' certificates. Default: false. */
  readonly tlsInsecureSkipVerify: boolean;
  /** Serve xDS to Envoy at this loopback address or unix:///path. Default: 127.0.0.1. */
  readonly xdsBindAddr: string;
  /** Serve xDS on this port. Default: 0, which is a free one. */
  readonly xdsBindPort: number;
  /** Serve DNS at this address. Default: 127.0.0.1. */
  readonly consulDnsBindAddr: string;
  /** Serve DNS on this port. Default: -1, which is none. */
  readonly consulDnsBindPort: number;
  /** Send names outside of `dnsDomain` to the nameservers in this file. Default: the servers get all names. */
  readonly dnsResolvConf: string;
  /** The servers' DNS domain. Default: consul. */
  readonly dnsDomain: string;
  /** Serve /ready, /startup and /probes/NAME at this HOST:PORT. Default: none. */
  readonly probeBindAddr: string;
  /** Offer these probes of the application: a JSON object with a probe of Kubernetes for each name. Default: none. */
  readonly probes: string;
  /** Send the probes that name no host to this address. Default: 127.0.0.1. */
  readonly probeHost: string;
  /** Run this Envoy. Default: envoy in PATH. */
  readonly envoyExecutablePath: string;
  /** Bind Envoy's admin interface to this address. Default: 127.0.0.1. */
  readonly envoyAdminBindAddress: string;
  /** Bind Envoy's admin interface to this port. Default: 19000. */
  readonly envoyAdminBindPort: number;
  /** Serve Envoy's /ready at this address. Default: 127.0.0.1. */
  readonly envoyReadyBindAddress: string;
  /** Serve Envoy's /ready on this port. Default: 0, which is none. */
  readonly envoyReadyBindPort: number;
  /** Set the number of Envoy's worker threads, or the most threads of built-in proxies. Default: 2. */
  readonly envoyConcurrency: number;
  /** Let Envoy drain connections for this many seconds. Default: 30. */
  readonly envoyDrainTimeSeconds: number;
  /** Set Envoy's drain strategy: immediate or gradual. Default: immediate. */
  readonly envoyDrainStrategy: string;
  /** Serve the startup and shutdown paths at this address. Default: 127.0.0.1. */
  readonly gracefulAddr: string;
  /** Serve the startup and shutdown paths on this port; -1 disables it. Default: 20300. */
  readonly gracefulPort: number;
  /** Answer at this path when Envoy is ready. Default: /graceful_startup. */
  readonly gracefulStartupPath: string;
  /** Shut down after a request to this path. Default: /graceful_shutdown. */
  readonly gracefulShutdownPath: string;
  /** Let the startup path wait at most this many seconds. Default: 0. */
  readonly startupGracePeriodSeconds: number;
  /** Keep Envoy running for this many seconds after the request to stop. Default: 0. */
  readonly shutdownGracePeriodSeconds: number;
  /** Drain inbound connections during the grace period. Default: false. */
  readonly shutdownDrainListeners: boolean;
  /** Print Envoy's configuration when the shutdown begins. Default: false. */
  readonly dumpEnvoyConfigOnExit: boolean;
  /** Apply the bootstrap settings in the proxy's config. Default: true. */
  readonly telemetryUseCentralConfig: boolean;
  /** Serve the merged metrics of Envoy, the application and the dataplane on this local port. Default: 20100. */
  readonly telemetryPromMergePort: number;
  /** Serve metrics at this path of envoy_prometheus_bind_addr. Default: /metrics. */
  readonly telemetryPromScrapePath: string;
  /** Add the application's metrics from this URL. Default: none. */
  readonly telemetryPromServiceMetricsUrl: string;
  /** Keep the dataplane's own metrics for this many milliseconds. Default: 60,000. */
  readonly telemetryPromRetentionMs: number;
  /** Verify scrapers with the CAs in this file or directory. Default: none. */
  readonly telemetryPromCaCertsPath: string;
  /** Serve metrics with the certificate in this file. Default: none. */
  readonly telemetryPromCertFile: string;
  /** Read the private key of `telemetryPromCertFile` from this file. Default: none. */
  readonly telemetryPromKeyFile: string;
  /** Set the log level, also for Envoy: trace, debug, info, warn or error. Default: info. */
  readonly logLevel: LogLevel;
  /** Log in JSON. Default: false. */
  readonly logJson: boolean;
}

const LOOPBACK = '127.0.0.1';

/** The defaults. A caller adds at least `addresses`, and for a sidecar the proxy's node and ID. */
export const DEFAULT_DATAPLANE_SETTINGS: DataplaneSettings = Object.freeze({
  addresses: '',
  grpcPort: 8502,
  serverWatchDisabled: false,
  mode: 'sidecar',
  proxy: 'envoy',
  proxyNodeName: '',
  proxyNodeId: '',
  proxyId: '',
  proxyIdPath: '',
  proxyMeta: {},
  proxyNamespace: '',
  proxyPartition: '',
  credentialType: 'static',
  staticToken: NO_TOKEN,
  loginAuthMethod: '',
  loginBearerToken: NO_TOKEN,
  loginBearerTokenPath: '',
  loginDatacenter: '',
  loginMeta: {},
  loginNamespace: '',
  loginPartition: '',
  tlsDisabled: false,
  caCerts: '',
  caCertsPem: '',
  tlsCert: '',
  tlsKey: '',
  tlsServerName: '',
  tlsInsecureSkipVerify: false,
  xdsBindAddr: LOOPBACK,
  xdsBindPort: 0,
  consulDnsBindAddr: LOOPBACK,
  consulDnsBindPort: -1,
  dnsResolvConf: '',
  dnsDomain: 'consul',
  probeBindAddr: '',
  probes: '',
  probeHost: LOOPBACK,
  envoyExecutablePath: '',
  envoyAdminBindAddress: LOOPBACK,
  envoyAdminBindPort: 19_000,
  envoyReadyBindAddress: '',
  envoyReadyBindPort: 0,
  envoyConcurrency: 2,
  envoyDrainTimeSeconds: 30,
  envoyDrainStrategy: 'immediate',
  gracefulAddr: LOOPBACK,
  gracefulPort: 20_300,
  gracefulStartupPath: '/graceful_startup',
  gracefulShutdownPath: '/graceful_shutdown',
  startupGracePeriodSeconds: 0,
  shutdownGracePeriodSeconds: 0,
  shutdownDrainListeners: false,
  dumpEnvoyConfigOnExit: false,
  telemetryUseCentralConfig: true,
  telemetryPromMergePort: 20_100,
  telemetryPromScrapePath: '/metrics',
  telemetryPromServiceMetricsUrl: '',
  telemetryPromRetentionMs: 60_000,
  telemetryPromCaCertsPath: '',
  telemetryPromCertFile: '',
  telemetryPromKeyFile: '',
  logLevel: 'info',
  logJson: false,
});

/** True for a loopback address or a Unix socket. xDS is served nowhere else, because it carries private keys. */
export function isLocalXdsAddress(address: string): boolean {
  return /^(127(\.\d+){3}|::1|unix:\/\/.+)$/.test(address);
}

/** Returns the value of a setting, or when it is empty the content of the file at `path`. */
export function valueOrFile(value: string, path: string): string {
  return value || readFileSync(path, 'utf8').trim();
}

/** Returns the ID or the name of the node on which the proxies are registered. */
export function nodeOf({ proxyNodeId, proxyNodeName }: DataplaneSettings): string {
  return proxyNodeId || proxyNodeName;
}

export function selectsByMeta({ proxyMeta }: DataplaneSettings): boolean {
  return Object.keys(proxyMeta).length > 0;
}

/** Returns the ID of the proxy, which is empty when the settings select by meta. @throws Error when its file cannot be read */
export function proxyIdOf(settings: DataplaneSettings): string {
  return selectsByMeta(settings) ? '' : valueOrFile(settings.proxyId, settings.proxyIdPath);
}
