import { parseInput, schema } from '@lictor/protocol/internal';
import { loadTextFile } from '../../framework/data-source.ts';
import { decodeInput } from '../../framework/decode-input.ts';
import type { Io } from '../../framework/io.ts';
import { type DataplaneFlagName, dataplaneFlags, type DataplaneFlags } from './flags.ts';

type Layout = DataplaneFlagName | { readonly [key: string]: Layout };

/** The keys of consul-dataplane's file and of Lictor's own flags, and the flag for which each stands. */
export const FILE_LAYOUT: Layout = {
  mode: 'mode',
  consul: {
    addresses: 'addresses',
    grpcPort: 'grpc-port',
    serverWatchDisabled: 'server-watch-disabled',
    tls: {
      disabled: 'tls-disabled',
      caCertsPath: 'ca-certs',
      caCertsPEM: 'ca-certs-pem',
      serverName: 'tls-server-name',
      certFile: 'tls-cert',
      keyFile: 'tls-key',
      insecureSkipVerify: 'tls-insecure-skip-verify',
    },
    credentials: {
      type: 'credential-type',
      static: { token: 'static-token' },
      login: {
        authMethod: 'login-auth-method',
        bearerToken: 'login-bearer-token',
        bearerTokenPath: 'login-bearer-token-path',
        datacenter: 'login-datacenter',
        meta: 'login-meta',
        namespace: 'login-namespace',
        partition: 'login-partition',
      },
    },
  },
  proxy: {
    kind: 'proxy',
    nodeName: 'proxy-node-name',
    nodeID: 'proxy-node-id',
    id: 'proxy-id',
    idPath: 'proxy-id-path',
    meta: 'proxy-meta',
    namespace: 'proxy-namespace',
    partition: 'proxy-partition',
  },
  service: {
    nodeName: 'service-node-name',
    nodeID: 'service-node-id',
    serviceID: 'proxy-service-id',
    serviceIDPath: 'proxy-service-id-path',
    namespace: 'service-namespace',
    partition: 'service-partition',
  },
  xdsServer: { bindAddress: 'xds-bind-addr', bindPort: 'xds-bind-port' },
  dnsServer: { bindAddress: 'consul-dns-bind-addr', bindPort: 'consul-dns-bind-port', resolvConf: 'dns-resolv-conf', domain: 'dns-domain' },
  probeServer: { bindAddress: 'probe-bind-addr', probes: 'probes', host: 'probe-host' },
  envoy: {
    executablePath: 'envoy-executable-path',
    adminBindAddress: 'envoy-admin-bind-address',
    adminBindPort: 'envoy-admin-bind-port',
    readyBindAddress: 'envoy-ready-bind-address',
    readyBindPort: 'envoy-ready-bind-port',
    concurrency: 'envoy-concurrency',
    drainTimeSeconds: 'envoy-drain-time-seconds',
    drainStrategy: 'envoy-drain-strategy',
    gracefulAddr: 'graceful-addr',
    gracefulPort: 'graceful-port',
    gracefulStartupPath: 'graceful-startup-path',
    gracefulShutdownPath: 'graceful-shutdown-path',
    startupGracePeriodSeconds: 'startup-grace-period-seconds',
    shutdownGracePeriodSeconds: 'shutdown-grace-period-seconds',
    shutdownDrainListenersEnabled: 'shutdown-drain-listeners',
    dumpEnvoyConfigOnExitEnabled: 'dump-envoy-config-on-exit',
  },
  telemetry: {
    useCentralConfig: 'telemetry-use-central-config',
    prometheus: {
      mergePort: 'telemetry-prom-merge-port',
      scrapePath: 'telemetry-prom-scrape-path',
      serviceMetricsURL: 'telemetry-prom-service-metrics-url',
      retentionTime: 'telemetry-prom-retention-time',
      caCertsPath: 'telemetry-prom-ca-certs-path',
      certFile: 'telemetry-prom-cert-file',
      keyFile: 'telemetry-prom-key-file',
    },
  },
  logging: { logLevel: 'log-level', logJSON: 'log-json' },
};

/** The settings that the file contains, by the names of their flags. @throws InputError */
export async function readDataplaneFile(path: string, io: Io): Promise<Partial<DataplaneFlags>> {
  const { text, name } = await loadTextFile(path, io);
  return Object.fromEntries(valuesByFlag(FILE_LAYOUT, decodeInput(schemaOf(FILE_LAYOUT), parseInput(text, name, 'json'), io)));
}

function schemaOf(layout: Layout): schema.Schema<unknown> {
  if (typeof layout === 'object')
    return schema.object(Object.fromEntries(Object.entries(layout).map(([key, inner]) => [key, schema.optional(schemaOf(inner))])));
  const { initial, placeholder } = dataplaneFlags[layout];
  if (typeof initial === 'number') return placeholder === 'duration' ? schema.duration() : schema.integer();
  if (typeof initial === 'object') return schema.record(schema.string());
  return typeof initial === 'boolean' ? schema.boolean() : schema.string();
}

function valuesByFlag(layout: Layout, value: unknown): readonly (readonly [DataplaneFlagName, unknown])[] {
  if (value === undefined) return [];
  if (typeof layout === 'string') return [[layout, value]];
  return Object.entries(layout).flatMap(([key, inner]) => valuesByFlag(inner, (value as Record<string, unknown>)[key]));
}
