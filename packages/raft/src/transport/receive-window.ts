import type { ServerHttp2Stream } from 'node:http2';

const WINDOW_BYTES = 4 * 1024 * 1024;
const FRAME_BYTES = 256 * 1024;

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
  session.settings({ initialWindowSize: WINDOW_BYTES, maxFrameSize: FRAME_BYTES });
}
