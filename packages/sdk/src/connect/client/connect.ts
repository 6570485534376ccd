import type { TLSSocket } from 'node:tls';
import { messageOf } from '@lictor/base';
import { LictorError } from '@lictor/protocol';
import type { UpstreamName } from '@lictor/protocol/internal';
import type { Membership } from '../membership.ts';
import { MeshError } from '../mesh-error.ts';

export interface ConnectOptions {
  /** The application protocols to offer, such as `h2`. */
  readonly alpn?: readonly string[];
  /** As in `net.connect`: the socket stays writable when the peer has ended its half. Default false. */
  readonly allowHalfOpen?: boolean;
  /** Ends the wait for the connection. */
  readonly signal?: AbortSignal;
}

/** @throws MeshError, or the signal's reason */
export async function connectTo(membership: Membership, name: UpstreamName, options: ConnectOptions): Promise<TLSSocket> {
  const upstream = await membership.resolve(name, options.signal);
  try {
    const socket = await upstream.connect(options);
    socket.allowHalfOpen = options.allowHalfOpen ?? false;
    return socket;
  } catch (cause) {
    options.signal?.throwIfAborted();
    const kind = LictorError.from(cause).code === 'permission-denied' ? 'denied' : 'unavailable';
    throw new MeshError(kind, `cannot connect to ${name.Name}: ${messageOf(cause)}`, { cause });
  }
}
