import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { Clock } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { closed, until } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Callee } from '../testing/callee.ts';
import { TestClient } from '../testing/client.ts';
import { Harness, publicListener } from '../testing/harness.ts';
import { logged } from '../testing/logs.ts';
import { readToEnd } from '../testing/raw-client.ts';
import { decodeLaneOffer, encodeFrame, FRAME, FRAME_HEADER_BYTES, LANE_PROTOCOL, TUNNEL_PROTOCOL } from '../tunnel/frame.ts';

const STREAMS = 40;

/** No time passes between writes, so the streams count as busy on a machine of any speed. */
const clock: Clock = { now: () => systemClock.now(), monotonic: () => 0, setTimer: (ms, callback) => systemClock.setTimer(ms, callback) };

/** Starts two sidecars with a relay between them, and streams that echo until their messages take a lane. */
async function busyMesh() {
  const harness = await Harness.create();
  onTestFinished(() => harness.close());
  const config = { publicListener: publicListener(await harness.echo()) };
  const socat = await harness.sidecar('socat', config, { drainTimeoutMs: 60_000 }, { clock });
  const links: Socket[] = [];
  const relayPort = await harness.application((socket) => {
    const onward = connect({ host: '127.0.0.1', port: socat.publicPort, allowHalfOpen: true, noDelay: true });
    links.push(socket);
    socket.on('close', () => onward.end());
    onward.on('error', () => socket.destroy());
    socket.pipe(onward).pipe(socket);
  });
  harness.addInstance('socat', relayPort);
  const web = await harness.source('web', 'socat', {}, { clock });
  const clients = Array.from({ length: STREAMS }, () => new TestClient(web.upstreamPort));
  const sent = clients.map(() => '');
  const chat = async (): Promise<void> => {
    for (const [index, client] of clients.entries()) {
      const text = `${index}:${sent[index]?.length} `;
      sent[index] += text;
      client.send(text);
    }
    await until(() => clients.every(({ text }, index) => text === sent[index]));
  };
  const ownBytes = (): number => links.slice(0, STREAMS).reduce((sum, link) => sum + link.bytesRead + link.bytesWritten, 0);
  let before: number;
  do {
    before = ownBytes();
    await chat();
  } while (ownBytes() > before);
  return { harness, socat, web, clients, links, sent, chat };
}

describe('busy streams between two sidecars', () => {
  it('share one lane, which closes with them in a drain', async () => {
    const { socat, clients, links, sent, chat } = await busyMesh();
    expect(links).toHaveLength(STREAMS + 1);
    const stopped = socat.proxy.stop();
    await chat();
    await Promise.all(clients.map((client) => client.send('bye').finish().closed()));
    expect(clients.map(({ text }) => text)).toEqual(sent.map((text) => `${text}bye`));
    await stopped;
    await until(() => links.every((link) => link.destroyed));
  });

  it('send bulk data on their own connections, in order with what has taken the lane', async () => {
    const { clients, links } = await busyMesh();
    const bulk = randomBytes(8 * 1024 * 1024);
    const [client] = clients as [TestClient];
    const expected = createHash('sha256').update(client.received).update('before').update(bulk).update('after').digest('hex');
    await client.send('before').send(bulk).send('after').finish().closed();
    expect(createHash('sha256').update(client.received).digest('hex')).toBe(expected);
    expect(links[STREAMS]?.bytesRead).toBeLessThan(bulk.length / 8);
  });

  it('are all closed by an intention that denies, and the caller learns the rule', async () => {
    const { harness, web, clients, links } = await busyMesh();
    harness.mesh.setIntention('web', 'socat', 'deny');
    await Promise.all(clients.map((client) => client.closed()));
    await logged(web.log, 'connection revoked', 'default/web => default/socat');
    await until(() => links.every((link) => link.destroyed));
  });

  it('are closed when their lane breaks, and new streams work', async () => {
    const { web, clients, links, sent } = await busyMesh();
    links[STREAMS]?.resetAndDestroy();
    for (const client of clients) client.send('lost');
    await until(() => clients.every((client, index) => client.socket.destroyed || client.text === `${sent[index]}lost`));
    expect((await new TestClient(web.upstreamPort).send('again').finish().closed()).text).toBe('again');
  });
});

describe('the callee of a lane', () => {
  async function openTunnel(callee: Callee): Promise<{ readonly tunnel: TLSSocket; readonly ticket: string | undefined }> {
    callee.onConnection = (socket) => socket.write('hello');
    const tunnel = await callee.connect('web', { ALPNProtocols: [TUNNEL_PROTOCOL] });
    tunnel.write(encodeFrame(FRAME.open, 'api'));
    const [bytes] = (await once(tunnel, 'data')) as [Buffer];
    return { tunnel, ticket: decodeLaneOffer(bytes.subarray(FRAME_HEADER_BYTES, FRAME_HEADER_BYTES + bytes.readUIntBE(1, 3)))?.ticket };
  }

  /** Shows the ticket on a new lane, and returns whether the tunnel has joined it. */
  async function mayJoin(callee: Callee, caller: string, ticket: string | undefined): Promise<boolean> {
    const lane = await callee.connect(caller, { ALPNProtocols: [LANE_PROTOCOL] });
    lane.end(encodeFrame(FRAME.join, Buffer.from(`00000001${ticket}`, 'hex')));
    return (await readToEnd(lane)).includes(encodeFrame(FRAME.joined, Buffer.from([0, 0, 0, 1])));
  }

  it('takes a ticket once, and only from the service that has got it', async () => {
    const callee = await Callee.start({ Protocol: 'tcp' });
    const { ticket } = await openTunnel(callee);
    expect(await mayJoin(callee, 'billing', ticket)).toBe(false);
    expect(await mayJoin(callee, 'web', '00'.repeat(16))).toBe(false);
    expect(await mayJoin(callee, 'web', ticket)).toBe(true);
    expect(await mayJoin(callee, 'web', ticket)).toBe(false);
  });

  it('issues no ticket with disable_lanes', async () => {
    const callee = await Callee.start({ Protocol: 'tcp', Config: { disable_lanes: true } });
    expect((await openTunnel(callee)).ticket).toBeUndefined();
  });

  it('closes a tunnel that announces a lane without having joined one', async () => {
    const callee = await Callee.start({ Protocol: 'tcp' });
    const { tunnel } = await openTunnel(callee);
    tunnel.write(encodeFrame(FRAME.detour));
    await closed(tunnel);
    await logged(callee.log, 'tunnel closed: protocol error', 'detour without a lane');
  });
});
