import { connect, createServer, Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { FakeClock } from '@lictor/base/testing';
import { closed } from '@lictor/test-kit';
import { expect, it, vi } from 'vitest';
import { OWN_COUNTERS } from '../counters/counter.ts';
import { listenForTest } from '../http/testing/peers.ts';
import { type HandshakeFailure, type HandshakePlan, TlsAcceptor } from './tls-acceptor.ts';

/** Connects one client, which hangs up at once, and returns how its handshake has failed and how many stay unfinished. */
async function failureOf(plan: Partial<HandshakePlan>, unfinished = 0): Promise<[HandshakeFailure, number]> {
  const failure = Promise.withResolvers<HandshakeFailure>();
  const handshakes = OWN_COUNTERS.open('handshakes');
  handshakes.add(unfinished);
  const acceptor = new TlsAcceptor({ clock: new FakeClock(), timeoutMs: () => 1000, onFailure: failure.resolve, handshakes });
  const server = createServer((socket) => acceptor.accept(socket, { choose: () => ({}), onSecure: () => expect.unreachable(), ...plan }));
  const { port } = await listenForTest(server);
  await closed(
    connect(port, '127.0.0.1')
      .on('error', () => undefined)
      .end()
      .resume(),
  );
  return [await failure.promise, handshakes.total];
}

it('forgets a client that hangs up before its ClientHello', async () => {
  expect(await failureOf({}, 1023)).toMatchObject([{ kind: 'hung-up' }, 1023]);
});

it('refuses a client while 1,024 handshakes are unfinished in all threads', async () => {
  expect(await failureOf({}, 1024)).toMatchObject([{ kind: 'limit', reason: '1024 handshakes are unfinished' }, 1024]);
});

it('does not take a TLS client for a silent plaintext client after this process has stalled', async () => {
  const clock = new FakeClock();
  const setTimer = vi.spyOn(clock, 'setTimer');
  const acceptor = new TlsAcceptor({ clock, timeoutMs: () => 10_000, onFailure: () => undefined });
  const [choose, accept] = [vi.fn(() => 'no certificate'), vi.fn(() => false)];
  const server = createServer((socket) => {
    acceptor.accept(socket, { choose, onSecure: () => expect.unreachable(), plaintext: { silenceMs: 1000, accept } });
    vi.spyOn(clock, 'monotonic').mockReturnValue(2000);
    setTimer.mock.lastCall?.[1]();
  });
  const { port } = await listenForTest(server);
  await closed(connectTls(port, '127.0.0.1').on('error', () => undefined));
  expect(accept).not.toHaveBeenCalled();
  expect(choose).toHaveBeenCalledOnce();
});

it('closes only the connection when its certificate is unusable', async () => {
  const plan = { ignoresHello: true, choose: () => ({ cert: 'no PEM' }) };
  expect(await failureOf(plan)).toMatchObject([{ kind: 'failed', reason: expect.stringContaining('PEM') }, 0]);
});

it('tells apart the handshakes that one source port makes at two ports', () => {
  const acceptor = new TlsAcceptor({ clock: new FakeClock(), timeoutMs: () => 1000, onFailure: () => undefined });
  const sockets = [8443, 9443].map((port) =>
    Object.defineProperties(new Socket(), { remotePort: { value: 50_000 }, localPort: { value: port } }),
  );
  for (const socket of sockets) acceptor.accept(socket, { choose: () => ({}), onSecure: () => expect.unreachable() });
  acceptor.abortHandshakes();
  expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true, true]);
});
