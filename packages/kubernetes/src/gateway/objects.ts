import type { V1LabelSelector } from '@kubernetes/client-node';
import type { Json, KubeObject } from '../api/resources.ts';

// These are the fields of the Gateway API that Lictor reads. They have the same form in all versions that it asks for.

export const EXPERIMENTAL_GROUP = 'gateway.networking.x-k8s.io';
export const GATEWAY_GROUP = 'gateway.networking.k8s.io';

export const ROUTE_KINDS = ['HTTPRoute', 'GRPCRoute', 'TLSRoute', 'TCPRoute'] as const;
export type RouteKind = (typeof ROUTE_KINDS)[number];

export type Labels = Readonly<Record<string, string>>;

export interface Condition {
  readonly type: string;
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason: string;
  readonly message: string;
  readonly observedGeneration?: number;
  readonly lastTransitionTime: string;
}

export interface Conditions {
  readonly conditions?: readonly Condition[];
}

/** A reference to another object. The defaults of `group` and `kind` depend on its place, and that of `namespace` is the referrer's. */
export interface Reference {
  readonly group?: string;
  readonly kind?: string;
  readonly namespace?: string;
  readonly name: string;
}

export interface GatewayClass extends KubeObject {
  readonly spec: { readonly controllerName: string; readonly parametersRef?: Reference };
  readonly status?: Conditions;
}

export interface Gateway extends KubeObject {
  readonly spec: {
    readonly gatewayClassName: string;
    readonly listeners: readonly Listener[];
    readonly addresses?: readonly unknown[];
    readonly infrastructure?: { readonly labels?: Labels; readonly annotations?: Labels; readonly parametersRef?: Reference };
    readonly allowedListeners?: { readonly namespaces?: AllowedNamespaces };
    readonly tls?: {
      readonly frontend?: {
        readonly default?: FrontendTls;
        readonly perPort?: readonly { readonly port: number; readonly tls: FrontendTls }[];
      };
      readonly backend?: { readonly clientCertificateRef?: Reference };
    };
    readonly backendTLS?: unknown;
  };
  readonly status?: GatewayStatus;
}

export interface FrontendTls {
  readonly validation?: { readonly caCertificateRefs: readonly Reference[]; readonly mode?: string };
}

export interface AllowedNamespaces {
  readonly from?: string;
  readonly selector?: Json<V1LabelSelector>;
}

export interface ListenerSet extends KubeObject {
  readonly spec: { readonly parentRef: Reference; readonly listeners: readonly Listener[] };
  readonly status?: Pick<GatewayStatus, 'conditions' | 'listeners'>;
}

export interface Listener {
  readonly name: string;
  readonly port: number;
  readonly protocol: string;
  readonly hostname?: string;
  readonly tls?: {
    readonly mode?: string;
    readonly certificateRefs?: readonly Reference[];
    readonly options?: Labels;
    readonly frontendValidation?: unknown;
  };
  readonly allowedRoutes?: {
    readonly namespaces?: AllowedNamespaces;
    readonly kinds?: readonly RouteGroupKind[];
  };
}

export interface RouteGroupKind {
  readonly group?: string;
  readonly kind: string;
}

export interface GatewayStatus extends Conditions {
  readonly addresses?: readonly { readonly type: string; readonly value: string }[];
  readonly listeners?: readonly ListenerStatus[];
  readonly attachedListenerSets?: number;
}

export interface ListenerStatus extends Conditions {
  readonly name: string;
  readonly supportedKinds?: readonly RouteGroupKind[];
  readonly attachedRoutes: number;
}

export interface ParentReference extends Reference {
  readonly sectionName?: string;
  readonly port?: number;
}

export interface RouteStatus {
  readonly parents?: readonly (Conditions & { readonly parentRef: ParentReference; readonly controllerName: string })[];
}

export interface Route<Rule = { readonly backendRefs?: readonly BackendReference[] }> extends KubeObject {
  readonly spec: {
    readonly parentRefs?: readonly ParentReference[];
    /** A TCPRoute has none. */
    readonly hostnames?: readonly string[];
    readonly rules?: readonly Rule[];
  };
  readonly status?: RouteStatus;
}

export type HttpRoute = Route<HttpRule>;
export type GrpcRoute = Route<Omit<HttpRule, 'matches'> & { readonly matches?: readonly GrpcMatch[] }>;

export interface GrpcMatch {
  readonly method?: { readonly type?: string; readonly service?: string; readonly method?: string };
  readonly headers?: readonly ValueMatch[];
}

export interface BackendReference extends Reference {
  readonly port?: number;
  readonly weight?: number;
  readonly filters?: readonly HttpFilter[];
}

export interface HttpRule {
  readonly matches?: readonly HttpMatch[];
  readonly filters?: readonly HttpFilter[];
  readonly backendRefs?: readonly BackendReference[];
  readonly timeouts?: { readonly request?: string; readonly backendRequest?: string };
  readonly retry?: { readonly codes?: readonly number[]; readonly attempts?: number; readonly backoff?: string };
  readonly sessionPersistence?: unknown;
}

export interface HttpMatch {
  readonly path?: { readonly type?: string; readonly value?: string };
  readonly headers?: readonly ValueMatch[];
  readonly queryParams?: readonly ValueMatch[];
  readonly method?: string;
}

export interface ValueMatch {
  readonly type?: string;
  readonly name: string;
  readonly value: string;
}

export interface HttpFilter {
  readonly type: string;
  readonly requestHeaderModifier?: HeaderModifier;
  readonly responseHeaderModifier?: HeaderModifier;
  readonly urlRewrite?: { readonly hostname?: string; readonly path?: PathModifier };
  readonly requestRedirect?: {
    readonly scheme?: string;
    readonly hostname?: string;
    readonly port?: number;
    readonly path?: PathModifier;
    readonly statusCode?: number;
  };
  readonly requestMirror?: {
    readonly backendRef: BackendReference;
    readonly percent?: number;
    readonly fraction?: { readonly numerator: number; readonly denominator?: number };
  };
  readonly cors?: {
    readonly allowOrigins?: readonly string[];
    readonly allowMethods?: readonly string[];
    readonly allowHeaders?: readonly string[];
    readonly exposeHeaders?: readonly string[];
    readonly allowCredentials?: boolean;
    readonly maxAge?: number;
  };
  readonly extensionRef?: Reference;
}

export interface HeaderModifier {
  readonly set?: readonly { readonly name: string; readonly value: string }[];
  readonly add?: readonly { readonly name: string; readonly value: string }[];
  readonly remove?: readonly string[];
}

export interface PathModifier {
  readonly replaceFullPath?: string;
  readonly replacePrefixMatch?: string;
}

export interface BackendTlsPolicy extends KubeObject {
  readonly spec: {
    readonly targetRefs: readonly ParentReference[];
    readonly validation: {
      readonly hostname: string;
      readonly caCertificateRefs?: readonly Reference[];
      readonly wellKnownCACertificates?: string;
      readonly subjectAltNames?: readonly { readonly hostname?: string; readonly uri?: string }[];
    };
    readonly options?: Labels;
  };
  readonly status?: PolicyStatus;
}

export interface PolicyStatus {
  readonly ancestors?: readonly (Conditions & { readonly ancestorRef: ParentReference; readonly controllerName: string })[];
}

export interface ReferenceGrant extends KubeObject {
  readonly spec: {
    readonly from: readonly { readonly group: string; readonly kind: string; readonly namespace: string }[];
    readonly to: readonly { readonly group: string; readonly kind: string; readonly name?: string }[];
  };
}

export function namespaceOf({ metadata }: KubeObject): string {
  return metadata.namespace ?? '';
}
