import { connect } from 'node:http2';
import type * as grpc from '@grpc/grpc-js';
import { expect, it, onTestFinished } from 'vitest';
import { EXCHANGE, widenReceiveWindow } from './protocol.ts';
import { listening } from './testing/listening.ts';

it('a sender may have 4 MiB on its way, in the stream and in the connection', async () => {
  const at = await listening();
  onTestFinished(() => at.stop());
  at.server.addService({ exchange: EXCHANGE }, { exchange: (call: grpc.ServerReadableStream<Buffer, Buffer>) => widenReceiveWindow(call) });
  const session = connect(`http://${at.address}`).on('error', () => undefined);
  onTestFinished(() => session.destroy());
  session.request({ ':method': 'POST', ':path': EXCHANGE.path, 'content-type': 'application/grpc' }).on('error', () => undefined);
  await expect.poll(() => [session.remoteSettings.initialWindowSize, session.state.remoteWindowSize]).toEqual([4 * 2 ** 20, 4 * 2 ** 20]);
});
