import { connect, type Socket } from 'node:net';
import { FakeClock } from '@lictor/base/testing';
import { closed, until } from '@lictor/test-kit';
import { afterEach, describe, expect, it } from 'vitest';
import { ConnectionMux } from './connection-mux.ts';
import { ENROLL_PREFACE } from './protocol.ts';
import { QUIET } from './testing/peers.ts';

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

interface Injected {
  readonly socket: Socket;
  readonly text: () => string;
}

/** A mux whose gRPC servers only note the connections that they get. */
async function listen(hasEnroll = true, clock = new FakeClock()) {
  const recorder = () => {
    const taken: Injected[] = [];
    const injectConnection = (socket: Socket): void => {
      let text = '';
      socket.on('data', (chunk) => (text += String(chunk)));
      socket.resume();
      taken.push({ socket, text: () => text });
    };
    return { taken, injector: { injectConnection } as never };
  };
  const [tls, plain, enroll] = [recorder(), recorder(), recorder()];
  const options = { host: '127.0.0.1', port: 0, handshakeTimeoutMs: 5_000, maxConnectionsPerClient: 0 };
  const mux = new ConnectionMux(
    { ...options, tls: tls.injector, plain: plain.injector, ...(hasEnroll && { enroll: enroll.injector }) },
    { ...QUIET, clock },
  );
  const port = await mux.listen();
  cleanups.push(async () => {
    mux.destroyConnections();
    await mux.close();
  });
  return { port, clock, tls: tls.taken, plain: plain.taken, enroll: enroll.taken };
}

function dial(port: number, bytes: Uint8Array): Socket {
  const socket = connect(port, '127.0.0.1');
  socket.on('error', () => undefined);
  socket.resume();
  socket.write(bytes);
  cleanups.push(() => socket.destroy());
  return socket;
}

const enrolling = (rest = ''): Buffer => Buffer.concat([Buffer.of(ENROLL_PREFACE), Buffer.from(rest)]);

describe('a connection without a client certificate', () => {
  it('reaches the enrolment server without its first byte, whether or not more bytes come with it', async () => {
    const { port, tls, plain, enroll } = await listen();
    dial(port, enrolling('hello'));
    await until(() => enroll.length === 1 && enroll[0]?.text() === 'hello');
    const alone = dial(port, enrolling());
    await until(() => enroll.length === 2);
    alone.write('later');
    await until(() => enroll[1]?.text() === 'later');
    expect([tls.length, plain.length]).toEqual([0, 0]);
  });

  it('is closed when there is no enrolment server', async () => {
    const { port, plain } = await listen(false);
    await closed(dial(port, enrolling('PRI * HTTP/2.0')));
    expect(plain).toEqual([]);
  });

  it('is refused beyond 256 at a time, while TLS connections are still accepted', async () => {
    const { port, tls, enroll } = await listen();
    for (let count = 0; count < 256; count++) dial(port, enrolling());
    await until(() => enroll.length === 256);
    await closed(dial(port, enrolling()));
    dial(port, Buffer.of(0x16, 3, 1));
    await until(() => tls.length === 1);
    enroll[0]?.socket.destroy();
    await until(() => enroll[0]?.socket.closed === true);
    dial(port, enrolling());
    await until(() => enroll.length === 257);
  });

  it('is closed after 30 s', async () => {
    const { port, clock, enroll } = await listen();
    const socket = dial(port, enrolling());
    await until(() => enroll.length === 1);
    await clock.advance(29_999);
    expect(enroll[0]?.socket.destroyed).toBe(false);
    await clock.advance(1);
    await closed(socket);
    expect(clock.pendingTimers).toBe(0);
  });
});
