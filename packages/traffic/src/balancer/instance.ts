import type { MeshEndpoint } from '@lictor/protocol/internal';

/** One address at which a service can be reached. */
export interface Instance {
  /** Unique among the instances of an upstream. A gateway counts as a separate instance for each service behind it. */
  readonly id: string;
  readonly host: string;
  readonly port: number;
  /** The datacenter that the peer's certificate must name. */
  readonly datacenter: string;
  /** The service that the peer's certificate must name. */
  readonly service: string;
  /** The instance's relative share of the traffic, at least 1. */
  readonly weight: number;
  /** The TLS server name by which a gateway at this address finds the service. */
  readonly serverName?: string | undefined;
  readonly imported?: MeshEndpoint['Import'];
}

export function instanceOf({ ID, Host, Port, Service, Datacenter, Weight, ServerName, Import }: MeshEndpoint): Instance {
  return {
    id: `${Datacenter}/${ID} ${ServerName ?? ''}`,
    host: Host,
    port: Port,
    service: Service,
    datacenter: Datacenter,
    weight: Weight,
    serverName: ServerName,
    imported: Import,
  };
}

/** @deprecated Only `Balancer` reports it. */
export interface InstanceLoad {
  readonly active: number;
  readonly ejectedUntilMs: number;
}
