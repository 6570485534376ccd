import { type Immutable, type Infer, list, object, record, string } from '../schema/index.ts';
import type { RaftIndex } from './common.ts';

/**
 * `PENDING` waits to be dialled and `ESTABLISHING` dials for the first time. `ACTIVE` has a stream and `FAILING` has lost it. `DELETING` was deleted
 * here, and `TERMINATED` by the peer.
 */
export const PEERING_STATES = ['PENDING', 'ESTABLISHING', 'ACTIVE', 'FAILING', 'DELETING', 'TERMINATED'] as const;
export type PeeringState = (typeof PEERING_STATES)[number];

/** The link to another cluster, as GET /v1/peering/:name shows it. The cluster that made the token accepts, and the other one dials. */
export interface Peering extends RaftIndex {
  readonly ID: string;
  /** The name that the peer has in this cluster. */
  readonly Name: string;
  readonly DeletedAt?: string;
  readonly Meta?: Readonly<Record<string, string>>;
  readonly State: PeeringState;
  /** The id of the peering in the accepting cluster. Only the dialling cluster has this field, and the server's name and addresses. */
  readonly PeerID?: string;
  readonly PeerCAPems?: readonly string[];
  readonly PeerServerName?: string;
  readonly PeerServerAddresses?: readonly string[];
  readonly StreamStatus: PeeringActivity & {
    readonly ImportedServices: readonly string[] | null;
    readonly ExportedServices: readonly string[] | null;
  };
  readonly Remote: { readonly Partition: string; readonly Datacenter: string };
}

/** The last activity on a peering's stream, in RFC 3339. Only the leader knows these times. */
export interface PeeringActivity {
  readonly LastHeartbeat: string | null;
  readonly LastReceive: string | null;
  readonly LastSend: string | null;
}

const peeringFields = { PeerName: string(), Partition: string(), Meta: record(string()) };

/** Body of POST /v1/peering/token. */
export const peeringTokenRequest = object({ ...peeringFields, ServerExternalAddresses: list(string()) });
export type PeeringTokenRequest = Immutable<Infer<typeof peeringTokenRequest>>;

/** Body of POST /v1/peering/establish. */
export const peeringEstablishRequest = object({ ...peeringFields, PeeringToken: string() });
export type PeeringEstablishRequest = Immutable<Infer<typeof peeringEstablishRequest>>;

/** An item of GET /v1/exported-services. */
export interface ExportedService {
  readonly Service: string;
  readonly Consumers: { readonly Peers: readonly string[] };
}

/** The roots of a peer. They vouch only for `TrustDomain`, which is neither that of this cluster nor that of another peer. */
export interface PeerTrustBundle {
  readonly PeerName: string;
  readonly TrustDomain: string;
  readonly Datacenter: string;
  readonly RootPEMs: readonly string[];
}

/** How proxies call a service that a peer exports to this cluster. */
export interface ImportedService {
  readonly Service: string;
  readonly TrustBundle: PeerTrustBundle;
  readonly Protocol: string;
  /** The server name by which mesh gateways route the connection. */
  readonly SNI: string;
  /** The services whose certificates the caller accepts. It also accepts that of the peer's mesh gateway. */
  readonly Identities: readonly string[];
  readonly VirtualIP: string;
}

/** Whether a peer may have this name, which becomes a label of DNS names. */
export function isPeerName(name: string): boolean {
  return /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/.test(name);
}

/** The name under which a cluster offers a service to the peer that it calls `consumer`. */
export function exportedServiceSni(service: string, consumer: string, trustDomain: string): string {
  return `${service}.default.default.${consumer}.external.${trustDomain}`.toLowerCase();
}

/** The name in the certificate that a leader presents to the leaders of its peers. */
export function peeringServerName(datacenter: string, trustDomain: string): string {
  return `server.${datacenter}.peering.${trustDomain}`;
}

/** The routes that the mesh gateways of a datacenter need for its peerings. */
export interface PeeringRoutes {
  readonly TrustBundles: readonly PeerTrustBundle[];
  /** The exported services. Each of their consumers has an item in `TrustBundles`. */
  readonly Exports: readonly ExportedService[];
  /**
   * The server names whose connections are forwarded without decryption: imported services, and with `PeerThroughMeshGateways` the servers
   * of both clusters.
   */
  readonly Passthroughs: readonly { readonly SNI: string; readonly Addresses: readonly string[] }[];
}
