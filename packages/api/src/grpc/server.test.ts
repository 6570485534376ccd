import { once } from 'node:events';
import { connect } from 'node:http2';
import { type AddressInfo, createServer } from 'node:net';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { silentLogger, silentMetrics } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { FakeClock } from '@lictor/base/testing';
import type { GrpcSettings } from '@lictor/config/internal';
import { NO_TOKEN } from '@lictor/protocol/internal';
import { encodeMessage } from '@lictor/xds/internal';
import { expect, it, onTestFinished } from 'vitest';
import { healthService } from '../grpc-api/standard-services.ts';
import { bidiStreaming } from '../grpc-api/methods.ts';
import { GrpcServer } from './server.ts';

/** For each of two methods, on a connection that takes 128. */
const CALLS = 60;
const REQUEST = encodeMessage('grpc.health.v1.HealthCheckRequest', { service: 'x'.repeat(120_000) });

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

function heldBytes(): number {
  collectGarbage();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

it('an open call keeps no request that it has answered', async () => {
  const clock = new FakeClock();
  const methods = {
    ...healthService(() => []),
    Converse: bidiStreaming('grpc.health.v1.HealthCheck', async () => ({ status: 'SERVING' })),
  };
  const settings = { keepaliveIntervalMs: 600_000, keepaliveTimeoutMs: 600_000 } as GrpcSettings;
  const deps = { clock, logger: silentLogger, metrics: silentMetrics, slices: new SliceQueue(clock), defaultToken: () => NO_TOKEN };
  const server = new GrpcServer({ test: methods }, settings, deps);
  const listener = createServer({ noDelay: true }, (socket) => server.accept(socket));
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  const session = connect(`http://127.0.0.1:${(listener.address() as AddressInfo).port}`);
  onTestFinished(() => {
    session.destroy();
    server.stop();
    listener.close();
  });
  const frame = Buffer.concat([Buffer.alloc(5), REQUEST]);
  frame.writeUInt32BE(REQUEST.length, 1);
  const call = async (method: string): Promise<void> => {
    const stream = session.request({ ':method': 'POST', ':path': `/test/${method}`, 'content-type': 'application/grpc', te: 'trailers' });
    stream.write(frame);
    await once(stream, 'data');
  };

  for (const method of ['Watch', 'Converse']) {
    await call(method);
    const before = heldBytes();
    for (let at = 0; at < CALLS; at++) await call(method);
    await expect.poll(() => (heldBytes() - before) / CALLS, { message: method }).toBeLessThan(REQUEST.length / 2);
  }
});
