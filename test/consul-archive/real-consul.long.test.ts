import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CaRoots, IssuedCert } from '@lictor/protocol/internal';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { TestAgent } from '../support/agent.ts';
import { ConsulAgent, findConsul } from '../support/consul.ts';
import { run, until } from '../support/process.ts';
import { type Answer, Api, comparable, isTrusted, OWN_NODE, OWN_TOKEN, startLictor } from './api.ts';
import { fill, type Filled } from './fill.ts';

const program = findConsul() ?? '';
const CONSUL_TOKEN = 'c0750000-0000-4000-8000-000000000001';
const LEGACY_RULES = 'key "old/" { policy = "write" } key "old/secret" { policy = "deny" } key_prefix "" { policy = "write" }';

/** The fields in which Lictor's answers differ from those of Consul 1.8, as those of later versions of Consul do. */
function ignoredAt(path: string): readonly string[] {
  // Intentions become config entries, which have one pair of indexes for all sources.
  if (path.includes('/intentions')) return ['CreateIndex', 'ModifyIndex', 'Hash'];
  // Consul 1.8 does not save the indexes of nodes, and has no virtual IPs.
  if (/catalog|health/.test(path)) return ['CreateIndex', 'ModifyIndex', 'consul-virtual'];
  return [];
}

describe.skipIf(program === '')('an archive that a real Consul has saved', () => {
  let real: ConsulAgent;
  let agent: TestAgent;
  let consul: Api;
  let lictor: Api;
  let filled: Filled;
  const legacy = { client: '', management: '' };
  const before = new Map<string, Answer>();

  beforeAll(async () => {
    const acl = `acl { enabled = true, default_policy = "deny", tokens { master = "${CONSUL_TOKEN}" } }`;
    [real, agent] = await Promise.all([ConsulAgent.start(program, `-hcl=${acl}`, '-hcl=primary_datacenter = "dc1"'), startLictor()]);
    consul = new Api(real.address, CONSUL_TOKEN);
    lictor = new Api(agent.address, CONSUL_TOKEN);
    await until(async () => (await consul.fetch('/v1/acl/policies')).ok, "Consul's ACL system");
    filled = await fill(consul);
    legacy.client = (await consul.write('/v1/acl/create', { Type: 'client', Rules: LEGACY_RULES })).ID;
    legacy.management = (await consul.write('/v1/acl/create', { Type: 'management' })).ID;
    for (const path of filled.paths) before.set(path, await consul.read(path));

    const file = join(agent.folder, 'consul.snap');
    writeFileSync(file, await (await consul.fetch('/v1/snapshot')).bytes());
    // Consul's own command sends the archive to PUT /v1/snapshot.
    const restored = await run(program, ['snapshot', 'restore', `-token=${OWN_TOKEN}`, file], { env: agent.environment });
    expect(restored).toMatchObject({ code: 0, stderr: '' });
  });
  afterAll(() => Promise.all([real.stop(), agent.stop()]));

  it('gives the answers that Consul gave, at no lower index', async () => {
    for (const [path, { index, body }] of before) {
      const answer = await lictor.read(path);
      const ignored = ignoredAt(path);
      const own =
        path === '/v1/acl/policies' ? (answer.body as { Name: string }[]).filter(({ Name }) => !Name.startsWith('legacy-')) : answer.body;
      expect.soft(comparable(own, ignored), path).toEqual(comparable(body, ignored));
      expect.soft(answer.index, path).toBeGreaterThanOrEqual(index);
    }
  });

  it('enforces the same tokens, also legacy ones', async () => {
    const mayWrite = async (token: string, key: string) =>
      (await new Api(agent.address, token).fetch(`/v1/kv/${key}`, { method: 'PUT' })).ok;
    for (const token of [filled.appToken, legacy.client, legacy.management]) {
      for (const key of ['app/new', 'old/new', 'old/secret/new', 'other']) {
        const allowed = (await new Api(real.address, token).fetch(`/v1/kv/${key}`, { method: 'PUT' })).ok;
        expect(await mayWrite(token, key), key).toBe(allowed);
      }
    }
    expect([await mayWrite(legacy.client, 'old/new'), await mayWrite(legacy.client, 'other')]).toEqual([true, false]);
  });

  it('decides by the old intentions, which stay editable by their ids', async () => {
    const allows = async (source: string) =>
      (await lictor.get<{ Allowed: boolean }>(`/v1/connect/intentions/check?source=${source}&destination=api`)).Allowed;
    expect([await allows('web'), await allows('admin')]).toEqual([true, false]);
    await lictor.write(`/v1/connect/intentions/${filled.intention}`, { SourceName: 'web', DestinationName: 'api', Action: 'deny' });
    expect(await allows('web')).toBe(false);
  });

  it("signs leaves that Consul's roots verify, and trusts Consul's", async () => {
    const [theirs, ours] = await Promise.all([consul, lictor].map((api) => api.get<IssuedCert>('/v1/agent/connect/ca/leaf/web')));
    expect(isTrusted(ours!, await consul.get<CaRoots>('/v1/connect/ca/roots'))).toBe(true);
    expect(isTrusted(theirs!, await lictor.get<CaRoots>('/v1/connect/ca/roots'))).toBe(true);
    expect(ours?.ServiceURI).toBe(theirs?.ServiceURI);
    expect(ours?.SerialNumber).not.toBe(theirs?.SerialNumber);
  });

  it('gives the instances of the mesh virtual IPs, and lists only its own server', async () => {
    expect(await lictor.get('/v1/catalog/service/native')).toMatchObject([{ ServiceTaggedAddresses: { 'consul-virtual': { Port: 90 } } }]);
    expect(await lictor.get('/v1/catalog/service/consul')).toMatchObject([{ Node: OWN_NODE }]);
  });

  it('ends a session with its check, and deletes the locked key and the query', async () => {
    await lictor.write('/v1/catalog/deregister', { Node: 'ext1', CheckID: 'disk' });
    expect(await lictor.get(`/v1/session/info/${filled.session}`)).toEqual([]);
    expect((await lictor.fetch('/v1/kv/lock')).status).toBe(404);
    expect(await lictor.get('/v1/query')).toMatchObject([{ Name: 'geo-' }]);
  });
});
