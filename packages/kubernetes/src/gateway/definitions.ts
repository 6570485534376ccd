import { schema } from '@lictor/protocol/internal';
import { type Definition, definitionOf } from '../resources/definitions.ts';

const { boolean, integer, list, object, oneOf, record, string, typeOf, unknown } = schema;

const instances = integer(0);
const quantities = record(unknown());
const jwt = object({ providers: list(object({ name: string(), verifyClaims: list(object({ path: list(string()), value: string() })) })) });
const condition = { type: string(), status: string(), reason: string(), message: string(), lastTransitionTime: string() };

const classConfig = object({
  serviceType: oneOf('LoadBalancer', 'NodePort', 'ClusterIP'),
  nodeSelector: record(string()),
  tolerations: list(object({ key: string(), operator: string(), value: string(), effect: string(), tolerationSeconds: integer() })),
  deployment: object({
    defaultInstances: instances,
    minInstances: instances,
    maxInstances: instances,
    resources: object({ requests: quantities, limits: quantities }),
  }),
  copyAnnotations: object({ service: list(string()) }),
  metrics: object({ enabled: boolean(), port: integer(1024, 65_535), path: string() }),
  // The pods meet the standard `restricted` at any port, so these three are only accepted.
  mapPrivilegedContainerPorts: integer(),
  openshiftSCCName: string(),
  podSecurityPolicy: string(),
});
const policy = object({
  targetRef: object({ group: string(), kind: string(), namespace: string(), name: string(), sectionName: string() }),
  override: object({ jwt }),
  default: object({ jwt }),
});
export const meshService = object({ name: string(), peer: string() });
export const timeoutFilter = object({ requestTimeout: string(), idleTimeout: string() });
export const retryFilter = object({
  numRetries: integer(0),
  retryOn: list(string()),
  retryOnStatusCodes: list(integer(100, 599)),
  retryOnConnectFailure: boolean(),
});

/** Returns the definitions of the kinds with which consul-k8s extends the Gateway API. A test writes the chart's templates from them. */
export function createGatewayDefinitions(): Definition[] {
  const status = object({ conditions: list(object({ ...condition, observedGeneration: integer() })) });
  const define = (kind: string, plural: string, spec: schema.Schema<unknown>, isClusterWide = false): Definition =>
    definitionOf({ kind, plural }, typeOf(spec), status, { isClusterWide, columns: [] });
  return [
    define('GatewayClassConfig', 'gatewayclassconfigs', classConfig, true),
    define('GatewayPolicy', 'gatewaypolicies', policy),
    define('MeshService', 'meshservices', meshService),
    define('RouteAuthFilter', 'routeauthfilters', object({ jwt })),
    define('RouteRetryFilter', 'routeretryfilters', retryFilter),
    define('RouteTimeoutFilter', 'routetimeoutfilters', timeoutFilter),
  ];
}
