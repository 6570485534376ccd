import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { seededRandom } from '@lictor/base';
import { closed, until, volume } from '@lictor/test-kit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { TestClient } from '../testing/client.ts';
import { Harness, publicListener, type RunningProxy } from '../testing/harness.ts';
import { logged } from '../testing/logs.ts';
import { rawClient, readToEnd } from '../testing/raw-client.ts';
import { encodeFrame, FRAME, TUNNEL_PROTOCOL } from '../tunnel/frame.ts';

/** The number of invalid handshakes to send. CI raises it to ten thousand. */
const HANDSHAKES = volume(400, 10_000, 'LICTOR_HANDSHAKES');

let harness: Harness;
let socat: RunningProxy;
beforeEach(async () => {
  harness = await Harness.create();
  socat = await harness.destination('socat', await harness.echo());
});
afterEach(() => harness.close());

/** Sends bytes, then disconnects or waits until the proxy closes the connection. */
async function sendAndLeave(bytes: Buffer, leave: 'end' | 'reset' | 'wait'): Promise<void> {
  const socket = connect({ host: '127.0.0.1', port: socat.publicPort });
  socket.on('error', () => undefined);
  socket.resume();
  socket.write(bytes);
  if (leave === 'end') socket.end();
  else if (leave === 'reset') socket.once('connect', () => socket.resetAndDestroy());
  await closed(socket);
}

async function stillServes(): Promise<void> {
  const web = await harness.source('web', 'socat');
  expect((await new TestClient(web.upstreamPort).send('alive').finish().closed()).text).toBe('alive');
}

/** Records a ClientHello of OpenSSL, which the tests damage. */
async function clientHello(): Promise<Buffer> {
  const { createServer } = await import('node:net');
  const hello = Promise.withResolvers<Buffer>();
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.once('data', (chunk: Buffer) => {
      hello.resolve(chunk);
      socket.destroy();
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  await rawClient(typeof address === 'object' && address !== null ? address.port : 0, undefined, {
    ALPNProtocols: [TUNNEL_PROTOCOL],
  }).catch(() => undefined);
  server.close();
  return hello.promise;
}

describe('invalid handshakes (Node CVE-2026-21637, 2025-59465)', () => {
  it(`close only their own connection, also when there are ${HANDSHAKES}`, async () => {
    const hello = await clientHello();
    const random = seededRandom(7);
    const leaves = ['end', 'reset', 'end'] as const;
    for (let batch = 0; batch < HANDSHAKES / 40; batch++) {
      await Promise.all(
        Array.from({ length: 40 }, (_, index) => {
          const bytes =
            index % 4 === 0 ? randomBytes(1 + Math.trunc(random.float() * 400)) : damaged(hello, random.float(), random.float());
          return sendAndLeave(bytes, leaves[index % leaves.length] ?? 'end');
        }),
      );
    }
    await stillServes();
    await until(() => socat.proxy.openStreams === 0);
  });

  it('that send a byte at a time are closed after the handshake timeout (etcd CVE-2026-73500)', async () => {
    const quick = await harness.sidecar('quick', { publicListener: { ...publicListener(1), handshakeTimeoutMs: 150 } });
    const hello = await clientHello();
    const socket = connect({ host: '127.0.0.1', port: quick.publicPort });
    socket.on('error', () => undefined);
    socket.resume();
    let at = 0;
    const trickle = setInterval(() => socket.write(hello.subarray(at, ++at)), 20);
    await closed(socket);
    clearInterval(trickle);
    expect(at).toBeLessThan(hello.length);
    await logged(quick.log, 'TLS handshake failed', 'no handshake within 150 ms');
  });

  it('beyond the connection limit are refused, and the log says why (Envoy CVE-2020-8663)', async () => {
    const narrow = await harness.sidecar('narrow', { publicListener: { ...publicListener(1), maxConnections: 2 } });
    const leaf = await harness.authority.issue({ service: 'web' });
    const held = [
      await rawClient(narrow.publicPort, leaf, { ALPNProtocols: [TUNNEL_PROTOCOL] }),
      await rawClient(narrow.publicPort, leaf, { ALPNProtocols: [TUNNEL_PROTOCOL] }),
    ];
    await expect(rawClient(narrow.publicPort, leaf)).rejects.toThrow();
    await logged(narrow.log, 'connection refused', '2 connections are open');
    for (const socket of held) socket.destroy();
  });
});

describe('invalid frames from a peer with a valid certificate', () => {
  it('close only their own tunnel', async () => {
    const leaf = await harness.authority.issue({ service: 'mallory' });
    const random = seededRandom(11);
    const opened = encodeFrame(FRAME.open, 'socat');
    for (let batch = 0; batch < 5; batch++) {
      await Promise.all(
        Array.from({ length: 20 }, async (_, index) => {
          const socket = await rawClient(socat.publicPort, leaf, { ALPNProtocols: [TUNNEL_PROTOCOL] });
          const garbage = Buffer.from(random.bytes(1 + Math.trunc(random.float() * 300)));
          socket.end(index % 2 === 0 ? garbage : Buffer.concat([opened, garbage]));
          await readToEnd(socket);
        }),
      );
    }
    await until(() => socat.proxy.openStreams === 0);
    await stillServes();
    await logged(socat.log, 'tunnel closed: protocol error');
  });

  it.each([
    ['a second open', [encodeFrame(FRAME.open, 'socat'), encodeFrame(FRAME.open, 'socat')]],
    ['data without a stream', [encodeFrame(FRAME.data, 'x')]],
    ['an accept', [encodeFrame(FRAME.accept)]],
    ['a replayed finish', [FRAME.open, FRAME.finish, FRAME.finish].map((type) => encodeFrame(type, type === FRAME.open ? 'socat' : ''))],
    ['data after a finish', [encodeFrame(FRAME.open, 'socat'), encodeFrame(FRAME.finish), encodeFrame(FRAME.data, 'x')]],
  ])('such as %s', async (_name, frames) => {
    const socket = await rawClient(socat.publicPort, await harness.authority.issue({ service: 'mallory' }), {
      ALPNProtocols: [TUNNEL_PROTOCOL],
    });
    socket.write(Buffer.concat(frames));
    await readToEnd(socket);
    const line = await logged(socat.log, 'tunnel closed: protocol error', '/svc/mallory');
    expect(line.level).toBe('warn');
    await until(() => socat.proxy.openStreams === 0);
  });
});

function damaged(hello: Buffer, where: number, how: number): Buffer {
  const copy = Buffer.from(hello);
  const at = Math.trunc(where * copy.length);
  copy[at] = (copy[at] ?? 0) ^ (1 + Math.trunc(how * 255));
  return how < 0.3 ? copy.subarray(0, at) : copy;
}
