import { once } from 'node:events';
import type { Socket } from 'node:net';
import { createServer, type TLSSocket } from 'node:tls';
import { freePort } from '@lictor/base/system';
import { FakeClock } from '@lictor/base/testing';
import { until } from '@lictor/test-kit';
import { ADMISSION_PROTOCOL } from '@lictor/traffic/internal';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createAuthority } from '../testing/authority.ts';
import { TestClient } from '../testing/client.ts';
import { Harness, instance, publicListener, upstreamTo } from '../testing/harness.ts';
import { logged } from '../testing/logs.ts';
import { rawClient, readToEnd } from '../testing/raw-client.ts';
import { encodeFrame, FIRST_TUNNEL_PROTOCOL, FRAME, TUNNEL_PROTOCOL } from '../tunnel/frame.ts';

let harness: Harness;
beforeEach(async () => {
  harness = await Harness.create();
});
afterEach(() => harness.close());

async function roundTrip(port: number, text: string): Promise<string> {
  return (await new TestClient(port).send(text).finish().closed()).text;
}

describe('a pooled tunnel', () => {
  it('carries one stream after another on one connection', async () => {
    await harness.destination('socat', await harness.echo());
    const web = await harness.source('web', 'socat');
    for (let round = 0; round < 20; round++) {
      expect(await roundTrip(web.upstreamPort, `round ${round}`)).toBe(`round ${round}`);
      await until(() => web.proxy.openStreams === 0);
    }
    expect(web.proxy.reusedTunnels).toBe(19);
  });

  it('reaches a service whose name differs only in case, and no other', async () => {
    const billing = await harness.destination('Billing', await harness.echo());
    for (const name of ['billing', 'billings']) harness.addInstance(name, billing.publicPort);
    const web = await harness.source('web', 'billing');
    expect([await roundTrip(web.upstreamPort, 'a'), await roundTrip(web.upstreamPort, 'b')]).toEqual(['a', 'b']);
    expect(web.proxy.reusedTunnels).toBe(1);
    const api = await harness.source('api', 'billings');
    expect(await roundTrip(api.upstreamPort, 'a')).toBe('');
    await logged(api.log, 'failed to dial', '/svc/Billing, not spiffe://');
  });

  it('never mixes concurrent streams', async () => {
    await harness.destination('socat', await harness.echo());
    const web = await harness.source('web', 'socat');
    for (let round = 0; round < 5; round++) {
      const texts = Array.from({ length: 40 }, (_, index) => `${round}/${index} `.repeat(1 + ((index * 997) % 5000)));
      expect(await Promise.all(texts.map((text) => roundTrip(web.upstreamPort, text)))).toEqual(texts);
    }
    expect(web.proxy.reusedTunnels).toBeGreaterThan(100);
  });

  it('is not reused after the leaf or the roots have changed', async () => {
    const socat = await harness.destination('socat', await harness.echo());
    const web = await harness.source('web', 'socat');
    await roundTrip(web.upstreamPort, 'a');
    harness.mesh.leaf('web').set(await harness.authority.issue({ service: 'web' }));
    await logged(web.log, 'TLS identity changed');
    expect(await roundTrip(web.upstreamPort, 'b')).toBe('b');
    expect(web.proxy.reusedTunnels).toBe(0);
    harness.mesh.leaf('socat').set(await harness.authority.issue({ service: 'socat' }));
    await logged(socat.log, 'TLS identity changed');
    expect(await roundTrip(web.upstreamPort, 'c')).toBe('c');
    expect(await roundTrip(web.upstreamPort, 'd')).toBe('d');
  });

  it('is kept when its answer is late because this process has stalled', async () => {
    const clock = new FakeClock(Date.now());
    let dials = 0;
    await harness.destination('socat', await harness.application((socket) => socket.resume().end(String(++dials))));
    const web = await harness.source('web', 'socat', {}, { clock });
    expect(await roundTrip(web.upstreamPort, '')).toBe('1');
    await until(() => web.proxy.openStreams === 0);
    const setTimer = clock.setTimer.bind(clock);
    vi.spyOn(clock, 'setTimer').mockImplementation((delayMs, callback) => {
      // After a stall, the pooled tunnel's timer fires late and before Node has polled the socket.
      if (delayMs === 1250)
        queueMicrotask(() => {
          vi.spyOn(clock, 'monotonic').mockReturnValue(2000);
          callback();
        });
      return setTimer(delayMs, callback);
    });
    expect(await roundTrip(web.upstreamPort, '')).toBe('2');
    expect(clock.monotonic()).toBe(2000);
  });

  it('that the destination has closed is replaced without an error', async () => {
    const first = await harness.destination('socat', await harness.echo());
    const web = await harness.source('web', 'socat');
    await roundTrip(web.upstreamPort, 'a');
    await first.proxy.stop();
    harness.mesh.instancesOf('socat').set([]);
    await harness.destination('socat', await harness.echo());
    expect(await roundTrip(web.upstreamPort, 'b')).toBe('b');
  });
});

describe('a sidecar of an earlier release', () => {
  it('gets no tunnel as a caller, because it would send its first bytes again when the acceptance is lost', async () => {
    const { publicPort } = await harness.destination('socat', await harness.echo());
    const ALPNProtocols = [FIRST_TUNNEL_PROTOCOL, ADMISSION_PROTOCOL];
    const socket = await rawClient(publicPort, await harness.authority.issue({ service: 'web' }), { ALPNProtocols });
    expect(socket.destroy().alpnProtocol).toBe(ADMISSION_PROTOCOL);
  });

  it('gets a tunnel as a callee, and no data before it has accepted the stream', async () => {
    const leaf = await harness.authority.issue({ service: 'socat' });
    const server = createServer({ cert: leaf.CertPEM, key: leaf.PrivateKeyPEM ?? '', ALPNProtocols: [FIRST_TUNNEL_PROTOCOL] });
    harness.addInstance('socat', await harness.application((socket) => server.emit('connection', socket)));
    const web = await harness.source('web', 'socat');
    const client = new TestClient(web.upstreamPort).send('pay');
    const [tunnel] = (await once(server, 'secureConnection')) as [TLSSocket];
    expect(await readToEnd(tunnel.once('data', () => tunnel.end()))).toEqual(encodeFrame(FRAME.open, 'socat'));
    await client.closed();
  });
});

describe('a peer that breaks the tunnel protocol', () => {
  /** Starts a server with a valid certificate that sends `bytes` after the handshake. */
  async function rogue(bytes: Buffer): Promise<void> {
    const leaf = await harness.authority.issue({ service: 'socat' });
    const options = { cert: leaf.CertPEM, key: leaf.PrivateKeyPEM ?? '', ALPNProtocols: [TUNNEL_PROTOCOL] };
    const server = createServer(options, (socket) => {
      socket.on('error', () => undefined);
      socket.write(bytes);
      socket.resume();
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = server.address();
    harness.mesh.instancesOf('socat').set([]);
    harness.addInstance('socat', typeof address === 'object' && address !== null ? address.port : 0);
    cleanups.push(() => server.close());
  }
  const cleanups: (() => unknown)[] = [];
  afterEach(() => {
    for (const cleanup of cleanups.splice(0)) cleanup();
  });

  it.each([
    ['an unknown frame', Buffer.from([99, 0, 0, 0])],
    ['data before a stream', encodeFrame(FRAME.data, 'x')],
    ['an open of its own', encodeFrame(FRAME.open, 'web')],
    ['a finish before a stream', encodeFrame(FRAME.finish)],
    ['a frame that is too large', Buffer.from([FRAME.data, 0xff, 0xff, 0xff])],
  ])('by sending %s loses the connection, and a new instance is used', async (_name, bytes) => {
    await rogue(bytes);
    const web = await harness.source('web', 'socat');
    expect(await roundTrip(web.upstreamPort, 'a')).toBe('');
    await harness.destination('socat', await harness.echo());
    await until(() => harness.mesh.instancesOf('socat').isSettled);
    expect(await roundTrip(web.upstreamPort, 'b')).toBe('b');
  });
});

describe('the connector', () => {
  it('tries another instance when the first cannot be reached', async () => {
    harness.addInstance('socat', await freePort());
    harness.addInstance('socat', await freePort());
    await harness.destination('socat', await harness.echo());
    const web = await harness.source('web', 'socat');
    for (let round = 0; round < 10; round++) expect(await roundTrip(web.upstreamPort, `${round}`)).toBe(`${round}`);
  });

  it('tries another instance when the application behind the first has stopped', async () => {
    const dead = await harness.destination('socat', await freePort());
    const web = await harness.source('web', 'socat');
    expect(await roundTrip(web.upstreamPort, 'x')).toBe('');
    await logged(dead.log, 'failed to dial', 'ECONNREFUSED');
    await logged(web.log, 'failed to dial', 'local application');
    await harness.destination('socat', await harness.echo());
    await until(() => harness.mesh.instancesOf('socat').isSettled);
    for (let round = 0; round < 10; round++) expect(await roundTrip(web.upstreamPort, `${round}`)).toBe(`${round}`);
  });

  it('sends the next instance all bytes that the client had sent already, once', async () => {
    await harness.destination('socat', await freePort());
    await harness.destination('socat', await freePort());
    await harness.destination('socat', await harness.echo());
    const web = await harness.source('web', 'socat');
    for (const bytes of [1, 30_000, 40_000, 300_000]) {
      const request = Array.from({ length: bytes }, (_, index) => String.fromCharCode(97 + ((index * 7) % 26))).join('');
      const replies = await Promise.all(Array.from({ length: 4 }, () => roundTrip(web.upstreamPort, request)));
      expect(replies.every((reply) => reply === request)).toBe(true);
    }
  });

  it('stops trying when the client has disconnected', async () => {
    const { createServer: createTcpServer } = await import('node:net');
    const silent = createTcpServer(() => undefined).listen(0, '127.0.0.1');
    await once(silent, 'listening');
    const address = silent.address();
    harness.addInstance('socat', typeof address === 'object' && address !== null ? address.port : 0);
    const upstream = { ...upstreamTo('socat', await freePort()), connectTimeoutMs: 3_600_000 };
    const web = await harness.sidecar('web', { upstreams: [upstream] });
    const accepted = once(silent, 'connection');
    const client = new TestClient(web.upstreamPort).send('x');
    const [attempt] = (await accepted) as [Socket];
    client.socket.resetAndDestroy();
    await logged(web.log, 'connection failed', 'ECONNRESET');
    silent.close();
    attempt.destroy();
    // The failure of a later client is logged after anything that the abandoned attempt would have logged.
    expect(await roundTrip(web.upstreamPort, 'x')).toBe('');
    expect(web.log.lines.filter(({ message }) => message === 'failed to dial')).toHaveLength(1);
  });

  it('fails at once when the only instance refuses the connection', async () => {
    harness.addInstance('socat', await freePort());
    const web = await harness.source('web', 'socat');
    expect(await roundTrip(web.upstreamPort, 'x')).toBe('');
    await logged(web.log, 'failed to dial', 'ECONNREFUSED');
  });

  it('waits for a first instance, so that sidecars can start at the same time', async () => {
    harness.mesh.instancesOf('socat').set([]);
    const web = await harness.source('web', 'socat');
    const early = new TestClient(web.upstreamPort).send('early').finish();
    await once(early.socket, 'connect');
    await harness.destination('socat', await harness.echo());
    expect((await early.closed()).text).toBe('early');
  });

  it('tries another instance when the first does not answer in time', async () => {
    const { createServer: createTcpServer } = await import('node:net');
    const silent = createTcpServer(() => undefined).listen(0, '127.0.0.1');
    await once(silent, 'listening');
    const address = silent.address();
    harness.addInstance('socat', typeof address === 'object' && address !== null ? address.port : 0);
    await harness.destination('socat', await harness.echo());
    const upstream = { ...upstreamTo('socat', await freePort()), connectTimeoutMs: 3000 };
    const web = await harness.sidecar('web', { upstreams: [upstream] });
    for (let round = 0; round < 3; round++) expect(await roundTrip(web.upstreamPort, `${round}`)).toBe(`${round}`);
    silent.close();
  });

  it('does not start an upstream of an unknown type', async () => {
    const { log } = await harness.start('web', {
      upstreams: [{ ...upstreamTo('near', await freePort()), destinationType: 'other' }],
    });
    const line = await logged(log, "upstream type other is not supported yet. Can't start upstream.");
    expect(line.level).toBe('error');
  });
});

describe('a prepared query as upstream', () => {
  async function source(query: string): Promise<number> {
    const upstream = { ...upstreamTo(query, await freePort()), destinationType: 'prepared_query' };
    return (await harness.sidecar('web', { upstreams: [upstream] })).upstreamPort;
  }

  it('reaches the services that it finds, and verifies each by its own name', async () => {
    const socat = await harness.destination('socat', await harness.echo());
    const other = await harness.destination('other', await harness.application((socket) => socket.end('other')));
    harness.mesh.queries.set('near', [instance('socat', socat.publicPort)]);
    const port = await source('near');
    expect(await roundTrip(port, 'hello')).toBe('hello');
    // The result is kept until the next execution, which comes early when the instances stop accepting connections.
    harness.mesh.queries.set('near', [instance('other', other.publicPort)]);
    await socat.proxy.stop();
    await expect.poll(() => roundTrip(port, '')).toBe('other');
  });

  it('does not reach an instance whose certificate names another service', async () => {
    const liar = await harness.destination('liar', await harness.echo());
    harness.mesh.queries.set('near', [instance('socat', liar.publicPort)]);
    expect(await roundTrip(await source('near'), 'hello')).toBe('');
  });

  it('is executed again while it finds no instance', async () => {
    const socat = await harness.destination('socat', await harness.echo());
    const port = await source('later');
    expect(await roundTrip(port, 'hello')).toBe('');
    harness.mesh.queries.set('later', [instance('socat', socat.publicPort)]);
    await expect.poll(() => roundTrip(port, 'hello')).toBe('hello');
  });
});

describe('a rotation', () => {
  it('of the CA and all leaves under load fails no connection', async () => {
    await harness.destination('socat', await harness.echo());
    const web = await harness.source('web', 'socat');
    const long = new TestClient(web.upstreamPort).send('begin ');
    await until(() => long.text === 'begin ');
    let rotating = true;
    let failures = 0;
    let count = 0;
    const load = Promise.all(
      Array.from({ length: 8 }, async () => {
        while (rotating) {
          if ((await roundTrip(web.upstreamPort, 'x')) !== 'x') failures++;
          count++;
        }
      }),
    );
    for (let round = 0; round < 3; round++) {
      const next = await createAuthority();
      // Servers rotate in this order: first all proxies trust both roots, then the leaves change, one side before the other.
      harness.publishRoots(harness.authority, next);
      await until(() => harness.mesh.roots.isSettled);
      const before = count;
      await until(() => count > before + 20);
      harness.mesh.leaf('socat').set(await next.issue({ service: 'socat' }));
      await until(() => count > before + 40);
      harness.mesh.leaf('web').set(await next.issue({ service: 'web' }));
      await until(() => count > before + 60);
      harness.mesh.leaf('socat').set(await harness.authority.issue({ service: 'socat' }));
      harness.mesh.leaf('web').set(await harness.authority.issue({ service: 'web' }));
      await until(() => count > before + 80);
    }
    rotating = false;
    await load;
    expect(failures).toBe(0);
    long.send('end').finish();
    expect((await long.closed()).text).toBe('begin end');
  });
});

it('the public listener refuses a stream that is meant for another service (Envoy CVE-2020-11767)', async () => {
  const socat = await harness.sidecar('socat', { publicListener: publicListener(await harness.echo()) });
  const socket = await rawClient(socat.publicPort, await harness.authority.issue({ service: 'web' }), { ALPNProtocols: [TUNNEL_PROTOCOL] });
  socket.write(encodeFrame(FRAME.open, 'other'));
  expect((await readToEnd(socket)).subarray(5).toString()).toBe('this is socat, not other');
});
