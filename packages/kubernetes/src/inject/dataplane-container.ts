import type { V1Volume } from '@kubernetes/client-node';
import type { Json } from '../api/resources.ts';
import type { Container } from '../common/annotation-reader.ts';
import type { SidecarOptions } from '../common/annotations.ts';
import type { ControllerContext } from '../common/context.ts';
import { catalogNodeOf, DATAPLANE, namesOf, SERVER_PORTS, TOKEN_AUDIENCE } from '../common/names.ts';
import type { Settings } from '../common/settings.ts';

/** The name is consul-k8s's, so that commands and dashboards that name the container go on working. */
export const DATAPLANE_CONTAINER = 'consul-dataplane';
export const DATA_VOLUME = 'consul-connect-inject-data';
export const TOKEN_VOLUME = 'lictor-token';

const DATA_FOLDER = '/consul/connect-inject';
const TOKEN_FOLDER = '/var/run/secrets/lictor';
/** The kubelet renews the token, and the dataplane reads it at each login. */
const TOKEN_SECONDS = 3600;

const POD_FIELDS = {
  POD_NAME: 'metadata.name',
  POD_NAMESPACE: 'metadata.namespace',
  POD_UID: 'metadata.uid',
  POD_IP: 'status.podIP',
  NODE_NAME: 'spec.nodeName',
};
type PodField = keyof typeof POD_FIELDS;

/** The brackets suit an address of either family. */
export const PROBE_ADDRESS = `[$(POD_IP)]:${DATAPLANE.probePort}`;

/** What a dataplane must know to reach the servers of a release. */
export type Installation = Pick<ControllerContext, 'settings' | 'serverCaPem'>;

export interface DataplaneOptions {
  readonly proxy: Settings['connectInject']['proxy'];
  readonly resources: SidecarOptions['resources'];
  /** Further flags such as `-envoy-concurrency=2`. They arrive as they are written. */
  readonly flags?: readonly string[];
}

/**
 * Returns the container that runs all proxies or gateways that the controller registers for its pod. It meets the Pod Security Standard
 * `restricted`, and is ready when they all listen. The pod needs `dataplaneVolumes`.
 */
export function dataplaneContainer(installation: Installation, { proxy, resources, flags = [] }: DataplaneOptions): Container {
  const { image, imagePullPolicy, logLevel, logJSON, acls } = installation.settings.global;
  return {
    name: DATAPLANE_CONTAINER,
    image,
    imagePullPolicy,
    command: ['lictor', 'dataplane'],
    args: [
      ...serverFlags(installation),
      ...loginFlags(installation.settings),
      `-proxy=${proxy}`,
      `-proxy-node-name=${catalogNodeOf('$(NODE_NAME)')}`,
      '-proxy-meta=pod-uid=$(POD_UID)',
      `-probe-bind-addr=${PROBE_ADDRESS}`,
      '-probe-host=$(POD_IP)',
      `-graceful-port=${DATAPLANE.lifecyclePort}`,
      `-log-level=${logLevel}`,
      `-log-json=${logJSON}`,
      ...flags.map(withoutExpansion),
    ],
    env: [...(Object.keys(POD_FIELDS) as PodField[]).map(podVariable), { name: 'TMPDIR', value: DATA_FOLDER }],
    resources,
    volumeMounts: [
      { name: DATA_VOLUME, mountPath: DATA_FOLDER },
      ...(acls.manageSystemACLs ? [{ name: TOKEN_VOLUME, mountPath: TOKEN_FOLDER, readOnly: true }] : []),
    ],
    readinessProbe: { httpGet: { path: '/ready', port: DATAPLANE.probePort }, periodSeconds: 1, timeoutSeconds: 3, failureThreshold: 5 },
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: {
      runAsUser: DATAPLANE.uid,
      runAsGroup: DATAPLANE.uid,
      runAsNonRoot: true,
      readOnlyRootFilesystem: true,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
      seccompProfile: { type: 'RuntimeDefault' },
    },
  };
}

export function podVariable(name: PodField): NonNullable<Container['env']>[number] {
  return { name, valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: POD_FIELDS[name] } } };
}

export function dataplaneVolumes({ global }: Settings): Json<V1Volume>[] {
  const token = { serviceAccountToken: { audience: TOKEN_AUDIENCE, expirationSeconds: TOKEN_SECONDS, path: 'token' } };
  return [
    { name: DATA_VOLUME, emptyDir: { medium: 'Memory' } },
    ...(global.acls.manageSystemACLs ? [{ name: TOKEN_VOLUME, projected: { sources: [token] } }] : []),
  ];
}

function serverFlags({ settings, serverCaPem }: Installation): string[] {
  const { serverHost, serverTlsName } = namesOf(settings);
  const caPem = withoutPrivateKeys(serverCaPem);
  const tls = settings.global.tls.enabled ? [`-tls-server-name=${serverTlsName}`, `-ca-certs-pem=${caPem}`] : ['-tls-disabled'];
  return [`-addresses=${serverHost}`, `-grpc-port=${SERVER_PORTS.grpc}`, ...tls];
}

/**
 * A CA's file may also contain its key, and everyone who can read a pod sees its arguments. The rest of the text stays as it is, because a
 * change would replace the pods of all API gateways.
 */
function withoutPrivateKeys(pem: string): string {
  return pem.replaceAll(/-----BEGIN [A-Z\d ]*PRIVATE KEY-----.*?(?=-----BEGIN |$)/gs, '');
}

function loginFlags(settings: Settings): string[] {
  if (!settings.global.acls.manageSystemACLs) return [];
  return [
    '-credential-type=login',
    `-login-auth-method=${namesOf(settings).authMethod}`,
    `-login-bearer-token-path=${TOKEN_FOLDER}/token`,
    '-login-meta=pod=$(POD_NAMESPACE)/$(POD_NAME)',
    '-login-meta=pod-uid=$(POD_UID)',
  ];
}

/** The kubelet replaces `$(NAME)` in an argument by a variable, and `$$` by `$`. */
function withoutExpansion(argument: string): string {
  return argument.replaceAll('$', () => '$$');
}
