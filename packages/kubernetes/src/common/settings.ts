import { schema } from '@lictor/protocol/internal';

const { boolean, integer, list, object, oneOf, record, string } = schema;

/** The releases whose defaults a pod can have, the oldest first. */
export const COMPATIBILITY_VERSIONS = ['0.2', '0.3'] as const;

/** Quantities by resource, such as `{ cpu: '100m' }`. */
const resources = object({ requests: record(string()), limits: record(string()) });

/** A key of a Secret of the user's in the release's namespace. An empty name means that there is none. */
const secretRef = object({ secretName: string(), secretKey: string() });

/** What the chart knows of its release. */
const release = object({
  /** The prefix of all objects of the release, which `names.ts` completes. */
  name: string(),
  namespace: string(),
  /** The name of the Helm release, for the label `release`. */
  helmName: string(),
});

const global = object({
  image: string(),
  imagePullPolicy: string(),
  datacenter: string(),
  domain: string(),
  logLevel: oneOf('info', 'trace', 'debug', 'warn', 'error'),
  logJSON: boolean(),
  gossipEncryption: object({ autoGenerate: boolean(), secretName: string(), secretKey: string() }),
  tls: object({
    enabled: boolean(),
    serverAdditionalDNSSANs: list(string()),
    serverAdditionalIPSANs: list(string()),
    caCert: secretRef,
    caKey: secretRef,
  }),
  acls: object({ manageSystemACLs: boolean(), bootstrapToken: secretRef }),
  peering: object({ enabled: boolean() }),
});

const server = object({ serverCert: object({ secretName: string() }) });

const connectInject = object({
  enabled: boolean(),
  default: boolean(),
  proxy: oneOf('builtin', 'envoy'),
  compatibilityVersion: oneOf('', ...COMPATIBILITY_VERSIONS),
  sameName: oneOf('refuse', 'share', 'prefix', 'suffix', ''),
  k8sAllowNamespaces: list(string()),
  k8sDenyNamespaces: list(string()),
  envoyExtraArgs: string(),
  transparentProxy: object({ defaultEnabled: boolean(), defaultOverwriteProbes: boolean() }),
  metrics: object({
    defaultEnabled: boolean(),
    defaultEnableMerging: boolean(),
    defaultPrometheusScrapePort: integer(0, 65_535),
    defaultPrometheusScrapePath: string(),
  }),
  sidecarProxy: object({
    concurrency: integer(0),
    resources,
    lifecycle: object({ defaultEnabled: boolean(), defaultShutdownGracePeriodSeconds: integer(0), defaultPreStopSeconds: integer(0) }),
  }),
  initContainer: object({ resources }),
  apiGateway: object({
    enabled: boolean(),
    managedGatewayClass: object({ serviceType: string(), resources, deployment: object({ defaultInstances: integer(0) }) }),
  }),
});

const syncCatalog = object({
  enabled: boolean(),
  default: boolean(),
  toConsul: boolean(),
  toK8S: boolean(),
  k8sPrefix: string(),
  consulPrefix: string(),
  k8sTag: string(),
  consulNodeName: string(),
  addK8SNamespaceSuffix: boolean(),
  syncClusterIPServices: boolean(),
  nodePortSyncType: oneOf('ExternalFirst', 'ExternalOnly', 'InternalOnly'),
  k8sAllowNamespaces: list(string()),
  k8sDenyNamespaces: list(string()),
});

/** The values of the chart that the controller reads. Their meanings and defaults are in deploy/helm/lictor/values.yaml. */
export const settingsSchema = object({
  release,
  global,
  server,
  connectInject,
  syncCatalog,
  dns: object({ enableRedirection: boolean() }),
});

export type Settings = schema.Immutable<schema.Infer<typeof settingsSchema>>;
