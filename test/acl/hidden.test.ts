import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type LiveAgent, run, startLiveAgent } from '@lictor/cli/internal/testing';
import { until } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';

const ROOT = '7d3a1c52-0b6e-4f0a-9c1d-2e5f8a7b6c4d';
const RULES = {
  partial: 'service "db" { policy = "read" } node "other" { policy = "read" }',
  services: 'service_prefix "" { policy = "read" intentions = "deny" }',
  reader: 'service_prefix "" { policy = "read" } node_prefix "" { policy = "read" }',
};
const tokens: Record<string, string> = { root: ROOT, anonymous: '' };
let agent: LiveAgent;

const api = (path: string, token: string, init: RequestInit = {}) =>
  fetch(`http://${agent.address}/v1/${path}`, { ...init, headers: { 'x-consul-token': tokens[token] ?? '' } });
const write = async (method: string, path: string, body: object) =>
  (await (await api(path, 'root', { method, body: JSON.stringify(body) })).json()) as Record<string, string>;
const lictor = (line: string, token: string, cwd = tmpdir()) =>
  run(line, { agent: agent.address, cwd, env: { CONSUL_HTTP_TOKEN: tokens[token] ?? '' } });

beforeAll(async () => {
  const acl = `acl { enabled = true default_policy = "deny" tokens { initial_management = "${ROOT}" } }`;
  agent = await startLiveAgent('-hcl', `default_intention_policy = "allow" ${acl}`);
  await until(async () => (await api('acl/token/self', 'root')).ok, 'ACLs are ready');
  for (const [Name, Rules] of Object.entries(RULES)) {
    await write('PUT', 'acl/policy', { Name, Rules });
    tokens[Name] = (await write('PUT', 'acl/token', { Policies: [{ Name }] }))['SecretID'] ?? '';
  }
  const trustDomain = async () => ((await (await api('connect/ca/roots', 'root')).json()) as { TrustDomain: string }).TrustDomain;
  await until(() => trustDomain().then(Boolean, () => false), 'the CA is ready');
  const ClientCertURI = `spiffe://${await trustDomain()}/ns/default/dc/dc1/svc/web`;
  await write('POST', 'agent/connect/authorize', { Target: 'db', ClientCertURI, ClientCertSerial: '01' });
  await until(async () => (await (await api('connect/traffic', 'root')).text()).includes('"web"'), 'the call is reported');
}, 60_000);
afterAll(() => agent.stop());

describe('what a token hides', () => {
  it.each([
    ['traffic', 'root', undefined],
    ['traffic', 'services', undefined],
    ['traffic', 'partial', 'some'],
    ['traffic?source=db&destination=db', 'partial', undefined],
    ['traffic?service=web', 'partial', 'all'],
    ['traffic?service=absent', 'partial', 'all'],
    ['traffic', 'anonymous', 'all'],
    ['intentions/suggest', 'reader', undefined],
    ['intentions/suggest', 'services', 'all'],
    ['intentions/suggest?destination=db', 'partial', 'some'],
    ['intentions/suggest', 'anonymous', 'all'],
  ])('of %s follows from its rules alone: for %s it is %s', async (path, token, expected) => {
    expect(((await (await api(`connect/${path}`, token)).json()) as { Hidden?: string }).Hidden).toBe(expected);
  });

  it.each([
    ['intention suggest -default-deny', 'reader', 0, /web +db/],
    ['intention suggest -default-deny', 'partial', 0, /break none of the calls that the token may see.*are left out/s],
    ['intention suggest -format=json', 'services', 1, /^The ACL token may see none/],
    ['intention suggest -default-deny', 'anonymous', 1, /^The ACL token may see none/],
    ['top -once', 'reader', 0, /Critical checks: 0\nEdges: 1 +With denials/],
    ['top -once', 'services', 0, /Critical checks: 0 that the token may see\nEdges: 1 +With denials/],
    ['top -once', 'partial', 0, /Edges: 0 +The token may hide others/],
    ['top -once', 'anonymous', 1, /the ACL token may see none/],
    ['proxy status', 'anonymous', 1, /may see no proxy/],
    ['intention list', 'root', 2, /^There are no intentions.\n$/],
    ['intention list', 'anonymous', 2, /No ACL token was given/],
    ['catalog services', 'anonymous', 0, /No ACL token was given/],
    ['catalog nodes', 'partial', 0, /may not read is left out/],
  ])('is told by "%s" to the token %s, with the exit code %i', async (line, token, code, expected) => {
    const { exitCode, stdout, stderr } = await lictor(line, token);
    expect([exitCode, stdout + stderr]).toEqual([code, expect.stringMatching(expected)]);
  });

  it.each([
    ['reader', 0, /^$/],
    ['partial', 0, /members: those for which the ACL token lacks node:read are left out/],
    ['anonymous', 1, /members: the ACL token hides all of them/],
  ])('is told by "debug" to the token %s, with the exit code %i', async (token, code, expected) => {
    const cwd = mkdtempSync(join(tmpdir(), 'lictor-hidden-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const { exitCode, stderr } = await lictor('debug -capture=members -archive=false -output=out', token, cwd);
    expect([exitCode, stderr, existsSync(join(cwd, 'out/members-lan.json'))]).toEqual([code, expect.stringMatching(expected), code === 0]);
  });
});
