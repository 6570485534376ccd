import { createSocket, type RemoteInfo, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { seededRandom } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import * as dnsPacket from 'dns-packet';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { recurse, type RecursorOptions } from './recursor.ts';

interface Asked {
  readonly id: number;
  readonly port: number;
  readonly packet: dnsPacket.DecodedPacket;
}

let upstream: Socket;
let asked: Asked[] = [];
let answer: (message: Buffer, peer: RemoteInfo) => void = () => undefined;
beforeEach(async () => {
  asked = [];
  upstream = createSocket('udp4');
  upstream.bind(0, '127.0.0.1');
  await once(upstream, 'listening');
  upstream.on('message', (message, peer) => {
    asked.push({ id: message.readUInt16BE(0), port: peer.port, packet: dnsPacket.decode(message) });
    answer(message, peer);
  });
});
afterEach(() => upstream.close());

const random = seededRandom(3);

function ask(name: string, flags = 0): Promise<Buffer | undefined> {
  const query = dnsPacket.encode({ type: 'query', id: 7, flags, questions: [{ name, type: 'A' }] });
  const options: RecursorOptions = { recursors: [`127.0.0.1:${upstream.address().port}`], strategy: 'sequential', timeoutMs: 5_000 };
  return recurse(query, 'udp', options, { clock: systemClock, random });
}

function reply(question: Buffer, address: string, change: Partial<dnsPacket.Packet> = {}): Buffer {
  const { id = 0, questions = [] } = dnsPacket.decode(question);
  return dnsPacket.encode({
    type: 'response',
    id,
    questions,
    answers: [{ type: 'A', name: 'a.example', ttl: 60, data: address }],
    ...change,
  });
}

describe('what a blind spoofer would have to guess (CoreDNS CVE-2023-30464, CVE-2025-58063)', () => {
  it('is a new ID and a new port for every question', async () => {
    answer = (message, peer) => upstream.send(reply(message, '192.0.2.1'), peer.port, peer.address);
    for (let round = 0; round < 60; round++) await ask('a.example');
    expect(new Set(asked.map(({ id }) => id)).size).toBeGreaterThan(55);
    expect(new Set(asked.map(({ port }) => port)).size).toBeGreaterThan(30);
    // Neither the ports nor the IDs are consecutive.
    expect(asked.filter(({ id }, position) => id === (asked[position - 1]?.id ?? -9) + 1).length).toBeLessThan(3);
    expect(asked.some(({ id }) => id === 7)).toBe(false);
  });

  it.each<[string, (message: Buffer) => Buffer]>([
    ['another id', (message) => reply(message, '203.0.113.1', { id: (message.readUInt16BE(0) + 1) & 0xffff })],
    ['the id of the client', (message) => reply(message, '203.0.113.1', { id: 7 })],
    ['another question', (message) => reply(message, '203.0.113.1', { questions: [{ name: 'b.example', type: 'A' }] })],
    ['another type of question', (message) => reply(message, '203.0.113.1', { questions: [{ name: 'a.example', type: 'TXT' }] })],
    ['no question', (message) => reply(message, '203.0.113.1', { questions: [] })],
    ['the question itself', (message) => message],
    ['too few bytes', (message) => message.subarray(0, 7)],
  ])('protects against an answer with %s', async (_name, forge) => {
    answer = (message, peer) => {
      upstream.send(forge(message), peer.port, peer.address, () => upstream.send(reply(message, '192.0.2.1'), peer.port, peer.address));
    };
    const taken = dnsPacket.decode((await ask('a.example')) ?? Buffer.alloc(0));
    expect(taken.answers).toMatchObject([{ data: '192.0.2.1' }]);
    expect(taken.id).toBe(7);
  });

  it('protects against an answer from another address or port', async () => {
    const other = createSocket('udp4');
    answer = (message, peer) => {
      other.send(reply(message, '203.0.113.1'), peer.port, peer.address, () =>
        upstream.send(reply(message, '192.0.2.1'), peer.port, peer.address),
      );
    };
    expect(dnsPacket.decode((await ask('a.example')) ?? Buffer.alloc(0)).answers).toMatchObject([{ data: '192.0.2.1' }]);
    other.close();
  });
});

describe('an answer is for its question alone (CoreDNS CVE-2024-0874)', () => {
  it('so answers are never cached or shared between clients', async () => {
    let served = 0;
    answer = (message, peer) => upstream.send(reply(message, `192.0.2.${++served}`), peer.port, peer.address);
    const first = dnsPacket.decode((await ask('a.example', dnsPacket.CHECKING_DISABLED)) ?? Buffer.alloc(0));
    const second = dnsPacket.decode((await ask('a.example')) ?? Buffer.alloc(0));
    expect([first.answers, second.answers]).toMatchObject([[{ data: '192.0.2.1' }], [{ data: '192.0.2.2' }]]);
    expect(asked.map(({ packet }) => packet.flag_cd)).toEqual([true, false]);
  });
});

describe('several recursors', () => {
  const FLAG_BITS = { SERVFAIL: 2, NOTIMP: 4, REFUSED: 5 } as const;

  it.each(['SERVFAIL', 'NOTIMP', 'REFUSED'] as const)('are asked in turn when one answers %s', async (code) => {
    const second = createSocket('udp4');
    second.bind(0, '127.0.0.1');
    await once(second, 'listening');
    second.on('message', (message, peer) => second.send(reply(message, '192.0.2.2'), peer.port, peer.address));
    answer = (message, peer) => upstream.send(reply(message, '0.0.0.0', { flags: FLAG_BITS[code], answers: [] }), peer.port, peer.address);
    const query = dnsPacket.encode({ type: 'query', id: 7, questions: [{ name: 'a.example', type: 'A' }] });
    const recursors = [upstream, second].map((socket) => `127.0.0.1:${socket.address().port}`);
    const options: RecursorOptions = { recursors, strategy: 'sequential', timeoutMs: 5_000 };
    const taken = await recurse(query, 'udp', options, { clock: systemClock, random });
    expect(dnsPacket.decode(taken ?? Buffer.alloc(0)).answers).toMatchObject([{ data: '192.0.2.2' }]);
    expect(await recurse(query, 'udp', { ...options, recursors: recursors.slice(0, 1) }, { clock: systemClock, random })).toBeUndefined();
    second.close();
  });

  it('are not asked again about a name that does not exist', async () => {
    answer = (message, peer) => upstream.send(reply(message, '0.0.0.0', { flags: 3, answers: [] }), peer.port, peer.address);
    const taken = dnsPacket.decode((await ask('a.example')) ?? Buffer.alloc(0)) as dnsPacket.DecodedPacket & { readonly rcode: string };
    expect(taken.rcode).toBe('NXDOMAIN');
  });
});
