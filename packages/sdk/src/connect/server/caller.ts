import type { Socket } from 'node:net';
import { type AuthenticatedPeer, type Caller, mayRelayOutside, qualifiedNameOf } from '@lictor/traffic/internal';
import { MeshError } from '../mesh-error.ts';

/** The identity of a caller, from its verified certificate. */
export interface MeshCaller {
  /** The name of the calling service. That of a peered cluster is `PEER/NAME`, so that it never equals the name of a local service. */
  readonly service: string;
  /** The datacenter that the caller's SPIFFE ID names. */
  readonly datacenter: string;
  /** The caller's SPIFFE ID. */
  readonly uri: string;
}

/** A request or a socket that a server of the mesh has accepted. */
export type WithCaller<T> = T & { readonly caller: MeshCaller };

/** The client of an accepted connection: `peer` is its identity for the intentions, and `identity` the form that the program gets. */
export interface VerifiedCaller extends Caller {
  readonly peer: AuthenticatedPeer;
  readonly identity: MeshCaller;
}

/** The key of the caller on a socket. A WeakMap would not work, because an HTTP/2 session exposes only a proxy of its socket. */
const VERIFIED = Symbol('lictor.caller');

export function attachCaller(socket: Socket, peer: AuthenticatedPeer): void {
  const identity = identityOf(peer);
  const verified: VerifiedCaller = {
    host: socket.remoteAddress ?? '',
    port: socket.remotePort ?? 0,
    peer,
    isExternal: mayRelayOutside(socket),
    identity,
  };
  Object.assign(socket, { [VERIFIED]: verified, caller: identity });
}

/**
 * Returns the caller of an allowed request. It differs from that of the connection when a mesh gateway relays a peered cluster's request.
 */
export function identityOfRequest({ caller: { peer } }: { readonly caller: Caller }, connection: VerifiedCaller): MeshCaller {
  return peer === undefined || peer === connection.peer ? connection.identity : identityOf(peer);
}

function identityOf(peer: AuthenticatedPeer): MeshCaller {
  return Object.freeze({ service: qualifiedNameOf(peer), datacenter: peer.id.datacenter, uri: peer.uri });
}

export function maybeCaller(socket: object | undefined): VerifiedCaller | undefined {
  return (socket as { [VERIFIED]?: VerifiedCaller } | undefined)?.[VERIFIED];
}

/** Returns `request.caller` where a framework's types lack it. @throws MeshError when the request has not come over the mesh */
export function callerOf(request: object): MeshCaller {
  const { caller } = request as { caller?: MeshCaller };
  if (caller === undefined) throw new MeshError('invalid', 'the request has not come over the mesh');
  return caller;
}
