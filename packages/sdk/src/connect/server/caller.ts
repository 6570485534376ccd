import type { Socket } from 'node:net';
import { type AuthenticatedPeer, type Caller, qualifiedNameOf } from '@lictor/traffic/internal';
import { MeshError } from '../mesh-error.ts';

/** Who calls, as its verified certificate says. */
export interface MeshCaller {
  /** For a service of a peered cluster it is `PEER/NAME`, so that it never equals the name of one of ours. */
  readonly service: string;
  readonly datacenter: string;
  /** The SPIFFE ID. */
  readonly uri: string;
}

/** A request or a socket that a server of the mesh has accepted. */
export type WithCaller<T> = T & { readonly caller: MeshCaller };

/** The other end of an accepted connection, as the rules and as the program see it. */
export interface VerifiedCaller extends Caller {
  readonly peer: AuthenticatedPeer;
  readonly identity: MeshCaller;
}

/** A property serves where a WeakMap would not, because HTTP/2 shows only a proxy of its socket. */
const VERIFIED = Symbol('lictor.caller');

export function attachCaller(socket: Socket, peer: AuthenticatedPeer): void {
  const identity = identityOf(peer);
  const verified: VerifiedCaller = { host: socket.remoteAddress ?? '', port: socket.remotePort ?? 0, peer, identity };
  Object.assign(socket, { [VERIFIED]: verified, caller: identity });
}

/** The caller of an allowed request. It differs from that of its connection when a mesh gateway calls for a peer. */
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
