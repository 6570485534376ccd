import type { Settings } from './settings.ts';

/** The group of the custom resources, and the prefix of all annotations and labels. It is consul-k8s's, so that its manifests work. */
export const GROUP = 'consul.hashicorp.com';

/** The label and annotation of a pod that runs a dataplane, with the value `injected`. The controller registers exactly these pods. */
export const INJECT_STATUS = `${GROUP}/connect-inject-status`;

/** The annotation that makes such a pod a gateway: `api-gateway`, `mesh-gateway`, `ingress-gateway` or `terminating-gateway`. */
export const GATEWAY_KIND = `${GROUP}/gateway-kind`;

/** The audience of the projected tokens with which pods log in. The API server itself accepts no token that has it. */
export const TOKEN_AUDIENCE = 'lictor';

/** The ports and the user of a pod's dataplane. */
export const DATAPLANE = {
  uid: 5995,
  /** The public listener of the pod's first service. Each further service has the next port. */
  publicPort: 20_000,
  maxServices: 16,
  outboundPort: 15_001,
  dnsPort: 8600,
  /** The kubelet probes the sidecar and, through it, the application at this port. */
  probePort: 20_300,
  /** Only the pod itself reaches this port, because a request to it can end the sidecar. */
  lifecyclePort: 20_600,
} as const;

export const SERVER_PORTS = { http: 8500, https: 8501, grpc: 8502 } as const;

/** Returns the names of a release's objects. The templates of the chart use the same ones. */
export function namesOf({ release: { name, namespace }, global }: Settings) {
  return {
    /** The StatefulSet, and its headless Service. */
    server: `${name}-server`,
    serverHost: `${name}-server.${namespace}.svc`,
    /** The Service with a ClusterIP in front of the servers that are ready. */
    api: `${name}-api`,
    serverTlsName: `server.${global.datacenter}.${global.domain}`,
    /** The Deployment, its ServiceAccount, ConfigMap and Lease, the Service of its webhooks, and both webhook configurations. */
    controller: `${name}-controller`,
    /** This Secret has `tls.crt` and `tls.key` of the CA that signs the certificates of the servers and of the webhooks. */
    caSecret: `${name}-ca`,
    /** This Secret has `tls.crt`, `tls.key` and `ca.crt`. */
    serverCertSecret: `${name}-server-cert`,
    /** This Secret has `key`. */
    gossipSecret: `${name}-gossip-encryption-key`,
    /** This Secret has `token`. */
    bootstrapTokenSecret: `${name}-bootstrap-acl-token`,
    /** The ServiceAccount with which the servers review tokens, and the Secret that has its `token` and `ca.crt`. */
    reviewer: `${name}-auth-method`,
    authMethod: `${name}-k8s-auth-method`,
  };
}

/** Returns the Secret that has the management token, which may be the user's own, and the token's key in it. */
export function bootstrapSecretOf(settings: Settings): { readonly name: string; readonly key: string } {
  const { secretName, secretKey } = settings.global.acls.bootstrapToken;
  return { name: secretName || namesOf(settings).bootstrapTokenSecret, key: secretKey || 'token' };
}

/** Returns the labels of every object that Lictor creates for a release. The uninstall finds the objects by them. */
export function releaseLabels({ release }: Settings): Readonly<Record<string, string>> {
  return {
    'app.kubernetes.io/managed-by': 'lictor',
    [`${GROUP}/release`]: release.name,
    [`${GROUP}/release-namespace`]: release.namespace,
  };
}

/** Returns the node of the catalog that has the pods of a node of Kubernetes. */
export function catalogNodeOf(nodeName: string): string {
  return `${nodeName}-virtual`;
}

export function isNamespaceAllowed(
  namespace: string,
  lists: { k8sAllowNamespaces: readonly string[]; k8sDenyNamespaces: readonly string[] },
): boolean {
  const { k8sAllowNamespaces: allowed, k8sDenyNamespaces: denied } = lists;
  return !denied.includes(namespace) && (allowed.includes('*') || allowed.includes(namespace));
}
