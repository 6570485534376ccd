import type { ServerHttp2Stream } from 'node:http2';
import type { MethodDefinition } from '@grpc/grpc-js';

const SERVICE = '/lictor.raft.v1.Raft';
const same = (bytes: Buffer): Buffer => bytes;
const bytes = { requestSerialize: same, requestDeserialize: same, responseSerialize: same, responseDeserialize: same } as const;

/** One side sends frames of messages until either side closes the stream. */
export const EXCHANGE: MethodDefinition<Buffer, Buffer> = {
  path: `${SERVICE}/Exchange`,
  requestStream: true,
  responseStream: false,
  ...bytes,
};

/**
 * Transfers a snapshot. The sender starts with the message as a frame. The receiver answers with the offset (8 bytes, big endian) at which
 * the data should start. After the data has ended, an empty answer confirms that all of it is durable.
 */
export const SNAPSHOT: MethodDefinition<Buffer, Buffer> = {
  path: `${SERVICE}/Snapshot`,
  requestStream: true,
  responseStream: true,
  ...bytes,
};

export const METADATA = { cluster: 'lictor-cluster', from: 'lictor-from' } as const;

const WINDOW_BYTES = 4 * 1024 * 1024;
const HTTP2_FRAME_BYTES = 256 * 1024;

/**
 * Lets the sender of a call have more than HTTP/2's default of 64 KiB on its way. With that default, a large entry needs many turns of both
 * servers' event loops, which a busy leader makes slowly. grpc-js has an option for this only on the client's side, and no documented way to
 * the session of a call.
 */
export function widenReceiveWindow(call: object): void {
  const inner: { readonly stream?: ServerHttp2Stream } | undefined = Reflect.get(call, 'call');
  const session = inner?.stream?.session;
  if (session === undefined || session.destroyed || session.localSettings.initialWindowSize === WINDOW_BYTES) return;
  session.setLocalWindowSize(WINDOW_BYTES);
  session.settings({ initialWindowSize: WINDOW_BYTES, maxFrameSize: HTTP2_FRAME_BYTES });
}
