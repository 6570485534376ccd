import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { seededRandom, silentMetrics } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { createTestConfig } from '@lictor/config/internal/testing';
import { LictorError } from '@lictor/protocol/internal';
import * as dnsPacket from 'dns-packet';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openSocket } from '../testing/raw-http.ts';
import { createDnsHandler } from './handler.ts';
import { RCODE } from './record.ts';
import { DnsServer } from './server.ts';

const REVERSE = '7.2.0.192.in-addr.arpa';
const UNKNOWN_TOKEN = new LictorError('permission-denied', 'ACL not found');
const NO_LEADER = new LictorError('no-leader', 'No cluster leader');

function setUp(failure: LictorError | 'silence', recursors: string[] = []) {
  const [clock, logger] = [new FakeClock(), new MemoryLogger()];
  const config = createTestConfig({ dns: { ...createTestConfig().dns, recursors } });
  const server = { call: () => (failure === 'silence' ? new Promise<never>(() => undefined) : Promise.reject(failure)) };
  const handler = createDnsHandler({ config: () => config, server, clock, logger, random: seededRandom(1), metrics: silentMetrics });
  const rcodeOf = async (name: string): Promise<number | undefined> => {
    const reply = await handler(dnsPacket.encode({ type: 'query', questions: [{ name, type: name === REVERSE ? 'PTR' : 'A' }] }), 'udp');
    return reply && reply.readUInt8(3) & 0xf;
  };
  return { clock, logger, rcodeOf };
}

describe('a failed lookup', () => {
  it.each([
    [UNKNOWN_TOKEN, RCODE.SERVFAIL, 3],
    [NO_LEADER, RCODE.SERVFAIL, 3],
    [new LictorError('permission-denied', 'Permission denied'), RCODE.NXDOMAIN, 0],
  ])('with %s has the code %d, and at most %d log lines at a time', async (failure, rcode, lines) => {
    const { rcodeOf, logger } = setUp(failure);
    const names = ['service', 'connect', 'ingress', 'virtual', 'node', 'query'].map((kind) => `web.${kind}.consul`);
    for (const name of [...names, REVERSE]) expect(await rcodeOf(name), name).toBe(rcode);
    expect(logger.lines).toHaveLength(lines);
  });

  it.each([UNKNOWN_TOKEN, NO_LEADER, 'silence'] as const)('of an address goes to the recursors after %s', async (failure) => {
    const recursor = createSocket('udp4', (query, { port, address }) =>
      recursor.send(dnsPacket.encode({ ...dnsPacket.decode(query), type: 'response' }), port, address),
    );
    onTestFinished(() => void recursor.close());
    await once(recursor.bind(0, '127.0.0.1'), 'listening');
    const { rcodeOf, clock } = setUp(failure, [`127.0.0.1:${recursor.address().port}`]);
    const answer = rcodeOf(REVERSE);
    if (failure === 'silence') await clock.advance(2000);
    expect(await answer).toBe(RCODE.NOERROR);
  });
});

it('silent recursors hold a limited number of questions', async () => {
  const recursor = createSocket('udp4');
  onTestFinished(() => void recursor.close());
  await once(recursor.bind(0, '127.0.0.1'), 'listening');
  const { rcodeOf, clock } = setUp(NO_LEADER, [`127.0.0.1:${recursor.address().port}`]);
  const held = Array.from({ length: 2048 }, () => rcodeOf('example.test'));
  expect(await rcodeOf('example.test')).toBe(RCODE.SERVFAIL);
  await Promise.all([...held, clock.advance(2000)]);
  const next = rcodeOf('example.test');
  expect(clock.pendingTimers).toBe(1);
  await Promise.all([next, clock.advance(2000)]);
});

it('a TCP client gets answers only as fast as it reads them', async () => {
  const [questions, answer] = [1000, Buffer.alloc(60_000)];
  let answered = 0;
  const handler = async (): Promise<Buffer> => {
    answered++;
    return answer;
  };
  const server = new DnsServer({ host: '127.0.0.1', port: 0 }, { handler, clock: new FakeClock(), logger: new MemoryLogger() });
  await server.start();
  onTestFinished(() => server.stop());
  const socket = await openSocket(server.port);
  await once(socket.end('\0\x01?'.repeat(questions)), 'readable');
  for (let turn = 0; turn < questions; turn++) await nextTurn();
  expect(answered).toBeLessThan(questions);
  await once(socket.resume(), 'end');
  expect(socket.bytesRead).toBe(questions * (2 + answer.length));
});
