import type { ServiceAddress } from '@lictor/protocol/internal';
import type { Pod, Service } from '../api/resources.ts';
import { AnnotationReader } from '../common/annotation-reader.ts';
import { anyText, oneOf, portOf } from '../common/annotation-values.ts';
import type { GatewayKind } from '../identity/claim.ts';
import { clusterIpOf } from './mesh-services.ts';

const WAN_SOURCES = ['Service', 'NodeIP', 'NodeName', 'Static'] as const;
/** The ports in the catalog, which are consul-k8s's. The listeners of ingress and API gateways are in their config entries. */
const PORTS = { 'api-gateway': 0, 'ingress-gateway': 21_000, 'mesh-gateway': 8443, 'terminating-gateway': 8443 };

type Annotation =
  | 'gateway-kind'
  | 'gateway-consul-service-name'
  | 'mesh-gateway-container-port'
  | `gateway-wan-${'address-source' | 'address-static' | 'port'}`;

export interface PodGateway {
  readonly kind: GatewayKind;
  /** The name by consul-k8s's annotation for gateways, which counts without `connect-service`. */
  readonly name: string | undefined;
  readonly port: number;
  /** Where other clusters reach it. It is undefined while its load balancer has no address. */
  readonly wan: ServiceAddress | undefined;
}

/** Reads the annotations of a gateway's pod. `gateway` is undefined for any other pod, and for an unknown kind. */
export function parseGateway(pod: Pod, service: Service | undefined): { gateway: PodGateway | undefined; problems: readonly string[] } {
  const reader = new AnnotationReader<Annotation>(pod, undefined);
  const { problems } = reader;
  const kind = reader.read('gateway-kind', oneOf('api-gateway', 'mesh-gateway', 'ingress-gateway', 'terminating-gateway'));
  if (kind === undefined) return { gateway: undefined, problems };
  const port = reader.read('mesh-gateway-container-port', portOf(pod)) ?? PORTS[kind];
  const addresses = {
    Service: serviceAddressOf(pod, service),
    NodeIP: pod.status?.hostIP,
    NodeName: pod.spec?.nodeName,
    Static: reader.read('gateway-wan-address-static', anyText),
  };
  const source = reader.read('gateway-wan-address-source', oneOf(...WAN_SOURCES));
  if (source === 'Static' && !addresses.Static) reader.report('gateway-wan-address-static', 'is required, because the source is Static');
  const address = source && addresses[source];
  const wan = address ? { Address: address, Port: reader.read('gateway-wan-port', portOf(pod)) ?? port } : undefined;
  return { gateway: { kind, name: reader.read('gateway-consul-service-name', anyText), port, wan }, problems };
}

function serviceAddressOf(pod: Pod, service: Service | undefined): string | undefined {
  if (service?.spec?.type === 'NodePort') return pod.status?.hostIP;
  if (service?.spec?.type !== 'LoadBalancer') return clusterIpOf(service);
  return service.status?.loadBalancer?.ingress?.map(({ ip, hostname }) => ip || hostname).find(Boolean);
}
