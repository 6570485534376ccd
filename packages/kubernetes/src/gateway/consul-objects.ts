import type { V1ResourceRequirements, V1Toleration } from '@kubernetes/client-node';
import type { Infer } from '@lictor/protocol/internal';
import type { Json, KubeObject, Sparse } from '../api/resources.ts';
import type { meshService, retryFilter, timeoutFilter } from './definitions.ts';
import type { Conditions, Labels, ParentReference } from './objects.ts';

// These are the fields that Lictor reads of the kinds with which consul-k8s extends the Gateway API.

export interface ClassParameters {
  readonly serviceType?: string;
  readonly nodeSelector?: Labels;
  readonly tolerations?: readonly Json<V1Toleration>[];
  readonly deployment?: {
    readonly defaultInstances?: number;
    readonly minInstances?: number;
    readonly maxInstances?: number;
    readonly resources?: Json<V1ResourceRequirements>;
  };
  readonly copyAnnotations?: { readonly service?: readonly string[] };
  readonly metrics?: { readonly enabled?: boolean; readonly port?: number; readonly path?: string };
}

export type GatewayClassConfig = KubeObject & { readonly spec?: ClassParameters };

type WithSpec<Spec> = KubeObject & { readonly spec?: Sparse<Infer<Spec>> };
export type MeshServiceResource = WithSpec<typeof meshService>;
export type RouteRetryFilter = WithSpec<typeof retryFilter>;
export type RouteTimeoutFilter = WithSpec<typeof timeoutFilter>;

interface JwtDemand {
  readonly jwt?: { readonly providers?: readonly unknown[] };
}

export interface RouteAuthFilter extends KubeObject {
  readonly spec?: JwtDemand;
  readonly status?: Conditions;
}

export interface GatewayPolicy extends KubeObject {
  readonly spec?: { readonly targetRef?: ParentReference; readonly override?: JwtDemand; readonly default?: JwtDemand };
  readonly status?: Conditions;
}

/** An API gateway verifies no tokens, so whatever demands one is closed. */
export const JWT_UNSUPPORTED = 'the gateway cannot verify a JWT: demand it in the ServiceIntentions of the backend instead';

/** Returns the field of a filter or policy that demands a JWT. */
export function findJwtDemand({ spec }: RouteAuthFilter & GatewayPolicy): string | undefined {
  const places = { 'spec.jwt': spec, 'spec.override.jwt': spec?.override, 'spec.default.jwt': spec?.default };
  return Object.entries(places).find(([, demand]) => demand?.jwt?.providers?.length)?.[0];
}
