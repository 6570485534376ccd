import * as dnsPacket from 'dns-packet';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeAddresses, encodeQuestion, followNames } from './follow-names.ts';
import { type AliasRecord, type DnsRecord, RCODE, TYPE } from './record.ts';

const alias = (target: string): AliasRecord => ({ type: 'CNAME', name: 'a', target, ttlSeconds: 0 });
const address: DnsRecord = { type: 'A', name: 't', address: '192.0.2.1', ttlSeconds: 5 };

describe('following registered host names', () => {
  it('looks up each of a few names once, in the family of the question', async () => {
    const asked: string[] = [];
    const aliases = Array.from({ length: 30 }, (_, position) => alias(`t${position >> 1}`));
    const followed = await followNames({ rcode: RCODE.NOERROR, answers: [], authorities: [], aliases }, TYPE.AAAA, (name, types) => {
      asked.push(`${name} ${types.join()}`);
      return Promise.resolve([]);
    });
    expect(asked).toEqual(Array.from({ length: 8 }, (_, position) => `t${position} AAAA`));
    expect(followed.answers).toEqual([{ record: aliases[0], additionals: [] }]);
  });

  it('uses the first host with an address', async () => {
    const aliases = [alias('gone'), alias('t'), alias('u')];
    const find = (name: string) => Promise.resolve(name === 'gone' ? [] : [address]);
    const { answers } = await followNames({ rcode: RCODE.NOERROR, answers: [], authorities: [], aliases }, TYPE.A, find);
    expect(answers.map(({ record }) => record)).toEqual([alias('t'), address]);
  });

  it('looks up nothing when no answer is a host name', async () => {
    const resolution = { rcode: RCODE.NOERROR, answers: [{ record: address, additionals: [] }], authorities: [] };
    expect(await followNames(resolution, TYPE.A, () => Promise.reject(new Error('asked')))).toEqual(resolution);
  });
});

describe('the answer of a recursor', () => {
  const message = (answers: dnsPacket.Answer[]): Buffer => dnsPacket.encode({ type: 'response', id: 0, answers });

  it('contributes its addresses and aliases', () => {
    const answers: dnsPacket.Answer[] = [
      { type: 'CNAME', name: 'www.example.org', ttl: 60, data: 'example.org' },
      { type: 'A', name: 'example.org', ttl: 30, data: '192.0.2.1' },
      { type: 'AAAA', name: 'example.org', ttl: 30, data: '2001:db8::1' },
      { type: 'TXT', name: 'example.org', ttl: 30, data: 'x' },
    ];
    expect(decodeAddresses(message(answers))).toEqual([
      { type: 'CNAME', name: 'www.example.org', target: 'example.org', ttlSeconds: 60 },
      { type: 'A', name: 'example.org', address: '192.0.2.1', ttlSeconds: 30 },
      { type: 'AAAA', name: 'example.org', address: '2001:db8::1', ttlSeconds: 30 },
    ]);
  });

  it('is limited', () => {
    const many = Array.from({ length: 100 }, (): dnsPacket.Answer => ({ type: 'A', name: 'a', ttl: 1, data: '192.0.2.1' }));
    expect(decodeAddresses(message(many))).toHaveLength(16);
  });

  it('never throws for any bytes', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 80 }), (bytes) => {
        expect(decodeAddresses(Buffer.from(bytes)).length).toBeLessThanOrEqual(16);
      }),
    );
    const valid = message([{ type: 'CNAME', name: 'www.example.org', ttl: 60, data: 'example.org' }]);
    fc.assert(
      fc.property(fc.nat(valid.length - 1), fc.nat(255), (position, byte) => {
        const damaged = Buffer.from(valid);
        damaged[position] = byte;
        expect(decodeAddresses(damaged).length).toBeLessThanOrEqual(16);
      }),
    );
  });

  it('is requested with recursion', () => {
    expect(dnsPacket.decode(encodeQuestion('example.org', 'AAAA'))).toMatchObject({
      flag_rd: true,
      questions: [{ name: 'example.org', type: 'AAAA' }],
    });
  });
});
