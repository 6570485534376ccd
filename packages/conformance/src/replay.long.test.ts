import { fileURLToPath } from 'node:url';
import { freePorts } from '@lictor/base/testing';
import { TestProcess } from '@lictor/test-kit';
import { afterEach, describe, expect, it } from 'vitest';
import { DNS_DEVIATIONS, readRecordedQueries, RECORDED_DNS, replayDns } from './replay-dns.ts';
import { HTTP_ACL_DEVIATIONS, HTTP_DEVIATIONS, HTTP_GROUPS, RECORDED_HTTP, RECORDED_HTTP_ACL, replayHttp } from './replay-http.ts';
import { describeVerdict } from './replay/describe.ts';
import { judge, readDeviations } from './replay/deviations.ts';
import { exchange } from './replay/exchange.ts';
import { readRecorded } from './replay/recorded.ts';

const MAIN = fileURLToPath(new URL('../../cli/src/main.ts', import.meta.url));
const PORTS = ['http', 'dns', 'grpc', 'grpc-tls', 'server', 'serf-lan', 'serf-wan'] as const;

let agent: TestProcess | undefined;
let ports: Readonly<Record<(typeof PORTS)[number], number>>;

async function start(...more: readonly string[]): Promise<void> {
  const free = await freePorts(PORTS.length);
  ports = Object.fromEntries(PORTS.map((name, position) => [name, free[position]])) as typeof ports;
  const flags = PORTS.map((name) => `-${name}-port=${ports[name]}`);
  const args = ['--conditions=lictor-source', MAIN, 'agent', '-dev', '-node=obs', '-log-level=error', ...flags, ...more];
  agent = new TestProcess(process.execPath, args);
  await expect.poll(leader, { interval: 100 }).toContain(String(ports.server));
}

afterEach(() => agent?.stop('SIGKILL'));

describe('a new agent', () => {
  it('answers over HTTP and DNS as Consul 1.21 does, except for the listed deviations', async () => {
    await start();
    const base = { baseUrl: `http://127.0.0.1:${ports.http}`, rows: readRecorded(RECORDED_HTTP), groups: HTTP_GROUPS };
    const http = judge(await replayHttp(base), readDeviations(HTTP_DEVIATIONS));
    expect(describeVerdict(http)).toMatch(/^\d+ rows as Consul answers, \d+ listed deviations\n$/);
    // DNS was recorded on the same agent, after the HTTP requests.
    const dns = judge(await replayDns(`127.0.0.1:${ports.dns}`, readRecordedQueries(RECORDED_DNS)), readDeviations(DNS_DEVIATIONS));
    expect(describeVerdict(dns)).toMatch(/^\d+ rows as Consul answers, \d+ listed deviations\n$/);
  });

  it('answers with ACLs as Consul 1.21 does, except for the listed deviations', async () => {
    await start('-hcl=acl { enabled = true default_policy = "deny" }');
    const rows = readRecorded(RECORDED_HTTP_ACL);
    const results = await replayHttp({ baseUrl: `http://127.0.0.1:${ports.http}`, rows, groups: rows.map(({ group }) => group) });
    const verdict = judge(results, readDeviations(HTTP_ACL_DEVIATIONS));
    expect(describeVerdict(verdict)).toMatch(/^\d+ rows as Consul answers, \d+ listed deviations\n$/);
  });
});

async function leader(): Promise<string> {
  try {
    return (await exchange(`http://127.0.0.1:${ports.http}`, 'GET', '/v1/status/leader', {}, undefined)).body.toString();
  } catch {
    return '';
  }
}
