import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { seededRandom, silentMetrics } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { createTestConfig } from '@lictor/config/internal/testing';
import { LictorError } from '@lictor/protocol/internal';
import * as dnsPacket from 'dns-packet';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createDnsHandler } from './handler.ts';
import { RCODE } from './record.ts';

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
