import { seededRandom, silentLogger } from '@lictor/base';
import { FakeClock, freePorts } from '@lictor/base/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { encodeQuestion } from './follow-names.ts';
import { RCODE } from './record.ts';
import { DnsServer } from './server.ts';
import { createSplitDnsHandler } from './split.ts';

const INSIDE = Buffer.from('inside');

/** Returns a handler whose nameserver answers with this code, and the transports by which that nameserver was asked. */
async function splitWith(rcode: number) {
  const clock = new FakeClock();
  const asked: string[] = [];
  const handler = async (query: Buffer, transport: string): Promise<Buffer> => {
    asked.push(transport);
    return Buffer.concat([query.subarray(0, 2), Buffer.of(0x81, 0x80 | rcode), query.subarray(4)]);
  };
  const [port = 0] = await freePorts(1);
  const server = new DnsServer({ host: '127.0.0.1', port }, { handler, clock, logger: silentLogger });
  await server.start();
  onTestFinished(() => server.stop());
  const split = { domain: 'Consul.', inside: async () => INSIDE, nameservers: [`127.0.0.1:${server.port}`] };
  return { ask: createSplitDnsHandler(split, { clock, random: seededRandom(1) }), asked };
}

describe.each(['udp', 'tcp'] as const)('split DNS by %s', (transport) => {
  it('sends only the names outside of the domain to the nameservers', async () => {
    const { ask, asked } = await splitWith(RCODE.NXDOMAIN);
    expect(await ask(encodeQuestion('web.service.CONSUL', 'A'), transport)).toBe(INSIDE);
    const answer = await ask(encodeQuestion('web.notconsul', 'A'), transport);
    expect([answer!.readUInt8(3) & 0xf, asked]).toEqual([RCODE.NXDOMAIN, [transport]]);
  });

  it('answers SERVFAIL with the question when no nameserver helps', async () => {
    const { ask } = await splitWith(RCODE.REFUSED);
    const answer = await ask(encodeQuestion('example.test', 'A'), transport);
    expect([answer!.readUInt8(3) & 0xf, answer!.includes('example')]).toEqual([RCODE.SERVFAIL, true]);
  });
});
