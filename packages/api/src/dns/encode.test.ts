import fc from 'fast-check';
import * as dnsPacket from 'dns-packet';
import { describe, expect, it } from 'vitest';
import { encodeResponse } from './encode.ts';
import { type DnsRecord, type DnsRequest, TYPE } from './record.ts';

const label = fc.stringMatching(/^[a-z0-9]{1,12}$/);
const name = fc.array(label, { minLength: 1, maxLength: 4 }).map((labels) => labels.join('.'));

function encode(owner: string, targets: readonly string[], compress: boolean): Buffer {
  const encodedName = Buffer.concat([...owner.split('.').flatMap((part) => [Buffer.of(part.length), Buffer.from(part)]), Buffer.of(0)]);
  const request: DnsRequest = { id: 7, echoedFlags: 0x0100, question: { name: owner, encodedName, type: TYPE.SRV, class: 1 } };
  const answers = targets.map(
    (target): DnsRecord => ({ type: 'SRV', name: owner, ttlSeconds: 0, priority: 1, weight: 1, port: 80, target }),
  );
  const additionals = targets.map((name): DnsRecord => ({ type: 'A', name, ttlSeconds: 0, address: '10.0.0.1' }));
  return encodeResponse(
    request,
    { answers, authorities: [], additionals },
    { rcode: 0, authoritative: true, recursionAvailable: false, truncated: false, isForSubnet: false, compress },
  );
}

describe('SRV answers', () => {
  it('never compress the target (RFC 2782)', () => {
    const bytes = encode('db.service.consul', ['n1.node.dc1.consul', 'n2.node.dc1.consul'], true);
    for (const target of ['n1', 'n2']) {
      const whole = Buffer.from(`\x02${target}\x04node\x03dc1\x06consul\0`, 'latin1');
      expect(bytes.includes(whole)).toBe(true);
    }
  });

  it('decode to the same names, compressed or not', () => {
    fc.assert(
      fc.property(name, fc.array(name, { minLength: 1, maxLength: 5 }), (owner, targets) => {
        const decode = (compress: boolean): unknown => {
          const { answers, additionals } = dnsPacket.decode(encode(owner, targets, compress));
          return [answers, additionals];
        };
        expect(decode(true)).toEqual(decode(false));
        expect(encode(owner, targets, true).length).toBeLessThanOrEqual(encode(owner, targets, false).length);
      }),
    );
  });
});
