import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { exchange } from '../replay/exchange.ts';
import { type AgentPair, findConsul, startPair } from '../agents.ts';
import { askDns } from './ask-dns.ts';
import { DNS_CATALOG, DNS_QUESTIONS } from './dns-questions.ts';

interface DnsDeviation {
  /** A regular expression that matches the question. */
  readonly question: string;
  readonly reason: string;
}

const consul = findConsul();
const deviations = JSON.parse(
  readFileSync(new URL('../../deviations/dns-differential.json', import.meta.url), 'utf8'),
) as readonly DnsDeviation[];

describe.skipIf(consul === undefined)('the DNS server of Lictor', () => {
  let pair: AgentPair;
  beforeAll(async () => {
    pair = await startPair(consul ?? '');
    for (const { baseUrl } of [pair.ours, pair.theirs]) {
      for (const registration of DNS_CATALOG) await exchange(baseUrl, 'PUT', '/v1/catalog/register', {}, JSON.stringify(registration));
      const query = { Name: 'geo', Service: { Service: 'web' }, DNS: { TTL: '9s' } };
      await exchange(baseUrl, 'POST', '/v1/query', {}, JSON.stringify(query));
    }
  }, 60_000);
  afterAll(() => pair.stop());

  it('answers as that of Consul 1.8.7, except for the listed deviations', async () => {
    const unexpected: Record<string, object> = {};
    const used = new Set<DnsDeviation>();
    for (const question of DNS_QUESTIONS) {
      const [ours, theirs] = await Promise.all([askDns(pair.ours.dnsPort, question), askDns(pair.theirs.dnsPort, question)]);
      if (ours.join('\n') === theirs.join('\n')) continue;
      const deviation = deviations.find((each) => new RegExp(each.question).test(question));
      if (deviation === undefined) unexpected[question] = { ours, theirs };
      else used.add(deviation);
    }
    expect(unexpected).toEqual({});
    expect(deviations.filter((each) => !used.has(each))).toEqual([]);
  }, 60_000);
});
