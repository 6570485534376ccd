import { freePorts } from '@lictor/base/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { LICTOR_SOURCE, type RunningAgent, startAgent } from './agents.ts';
import { DNS_DEVIATIONS, RECORDED_DNS, replayDns } from './replay-dns.ts';
import { HTTP_ACL_DEVIATIONS, HTTP_DEVIATIONS, RECORDED_HTTP, RECORDED_HTTP_ACL, replayHttp } from './replay-http.ts';
import { formatReport, matchDeviations, readDeviations } from './replay/deviations.ts';
import { exchange } from './replay/exchange.ts';
import { readRecorded } from './replay/recorded.ts';

async function start(...flags: readonly string[]): Promise<RunningAgent> {
  const agent = await startAgent(LICTOR_SOURCE, [`-grpc-tls-port=${(await freePorts(1))[0]}`, ...flags]);
  onTestFinished(() => agent.stop());
  expect((await exchange(agent.baseUrl, 'GET', '/v1/status/leader')).body.toString()).toContain(String(agent.rpcPort));
  return agent;
}

describe('a new agent', () => {
  it('answers over HTTP and DNS as Consul 1.21 does, except for the listed deviations', async () => {
    const { baseUrl, dnsPort } = await start();
    const base = { baseUrl, rows: readRecorded(RECORDED_HTTP) };
    const http = matchDeviations(await replayHttp(base), readDeviations(HTTP_DEVIATIONS));
    expect(formatReport(http)).toMatch(/^\d+ rows as Consul answers, \d+ listed deviations\n$/);
    // DNS was recorded on the same agent, after the HTTP requests.
    const dns = matchDeviations(await replayDns(`127.0.0.1:${dnsPort}`, readRecorded(RECORDED_DNS)), readDeviations(DNS_DEVIATIONS));
    expect(formatReport(dns)).toMatch(/^\d+ rows as Consul answers, \d+ listed deviations\n$/);
  });

  it('answers with ACLs as Consul 1.21 does, except for the listed deviations', async () => {
    const { baseUrl } = await start('-hcl=acl { enabled = true default_policy = "deny" }');
    const rows = readRecorded(RECORDED_HTTP_ACL);
    const results = await replayHttp({ baseUrl, rows });
    const report = matchDeviations(results, readDeviations(HTTP_ACL_DEVIATIONS));
    expect(formatReport(report)).toMatch(/^\d+ rows as Consul answers, \d+ listed deviations\n$/);
  });
});
