import { X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run, type RunResult } from '@lictor/cli/internal/testing';
import type { CaRoots, IssuedCert } from '@lictor/protocol/internal';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { TestAgent } from '../support/agent.ts';
import { until } from '../support/process.ts';
import { type Answer, Api, comparable, isTrusted, OWN_NODE, OWN_TOKEN, startLictor } from './api.ts';
import { ConsulSample } from './sample.ts';

interface Line {
  readonly Type: string;
  readonly Table?: string;
  readonly Data: unknown;
}

/** A token of the rich sample that was valid for 12 hours. real-consul.long.test.ts restores one that has not expired yet. */
const EXPIRED_TOKEN = '1390e0c3-5903-2700-df43-b18207fd96b5';

let plain: ConsulSample<{ token: string; servers: Record<string, unknown> }>;
let rich: ConsulSample<{ token: string; leaf: IssuedCert; answers: Record<string, Answer> }>;
let agent: TestAgent;
let own: Api;

beforeAll(async () => {
  plain = new ConsulSample('1.21');
  rich = new ConsulSample('1.21-rich');
  agent = await startLictor();
  own = new Api(agent.address, OWN_TOKEN);
});

afterAll(async () => {
  await agent.stop();
  plain.remove();
  rich.remove();
});

function snapshot(...args: readonly string[]): Promise<RunResult> {
  return run(['snapshot', ...args], { agent: agent.address, env: { CONSUL_HTTP_TOKEN: OWN_TOKEN }, cwd: agent.folder });
}

function parseLines(text: string): Line[] {
  return text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Line);
}

/** The fields of an answer that a restore cannot keep. */
function ignoredAt(path: string): readonly string[] {
  // Lictor has its own hash of an intention, and shows the JWT requirement of a destination only in its config entry.
  if (path.includes('/intentions')) return ['Hash', 'JWT'];
  // The leader generates this entry again.
  if (path.includes('/bound-api-gateway/')) return ['ModifyIndex'];
  // Consul does not save the locality of a node.
  return /gw$|billing$|ingress\/api$/.test(path) ? ['Locality'] : [];
}

/** The first sample has only the answers about nodes without an agent. */
function withoutAgents(path: string, body: unknown): unknown {
  return /(nodes|state\/any)$/.test(path) ? (body as { Node: string }[]).filter(({ Node }) => Node.startsWith('ext')) : body;
}

function withoutExpiredToken(path: string, body: unknown): unknown {
  return path === '/v1/acl/tokens' ? (body as { AccessorID: string }[]).filter(({ AccessorID }) => AccessorID !== EXPIRED_TOKEN) : body;
}

describe('the snapshot of three servers of Consul 1.21', () => {
  it('has a plan, which writes nothing', async () => {
    await own.write('/v1/kv/mine', 1);
    await own.write('/v1/kv/app/key1', 1);
    const { exitCode, stdout } = await snapshot('restore', '-plan', plain.snapshot);
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/^Keys +301 +1 +1 +0$/m);
    expect(stdout).toContain('  + and 291 more, which -all shows\n  ~ "app/key1" (Flags, Value)\n  - "mine"\n');
    expect(stdout).toContain('  - Peerings are left out, and have to be established again: "west".\n');
    expect(stdout).not.toContain(plain.expected.token);
    expect((await snapshot('restore', '-plan', '-all', plain.snapshot)).stdout).toContain('  + "locks/one"\n');
    expect(await own.get('/v1/kv/?keys')).toEqual(['app/key1', 'mine']);
  });

  it('is refused when it is damaged, and changes nothing', async () => {
    writeFileSync(join(agent.folder, 'cut.snap'), readFileSync(plain.snapshot).subarray(0, -2000));
    expect(await snapshot('restore', 'cut.snap')).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('unexpected EOF') });
    expect(await own.get('/v1/kv/?keys')).toEqual(['app/key1', 'mine']);
  });

  it('is restored after a list of what does not carry over', async () => {
    expect(await snapshot('restore', plain.snapshot)).toEqual({
      exitCode: 0,
      stdout: 'Restored snapshot\n',
      stderr: `This snapshot comes from Consul. In a Lictor cluster:
  - Nodes of Consul's agents are deregistered after 5 minutes unless a Lictor agent of that name has joined: "c1", "s1", "s2", "s3".
  - The service "consul" lists the servers of this cluster in place of those of Consul: "s1", "s2", "s3".
  - Peerings are left out, and have to be established again: "west".
`,
    });
  });

  it("gives Consul's answers to Consul's token", async () => {
    const api = new Api(agent.address, plain.expected.token);
    for (const [path, body] of Object.entries({ ...plain.expected.servers, '/v1/peerings': [] })) {
      expect.soft(comparable(withoutAgents(path, await api.get(path))), path).toEqual(comparable(body));
    }
    expect(await api.get('/v1/health/connect/web')).toMatchObject([{ Node: { Node: 'c1' }, Checks: { length: 4 } }]);
    expect(await api.get('/v1/catalog/service/consul')).toMatchObject([{ Node: OWN_NODE }]);
  });

  it('has the bootstrap of the ACL system', async () => {
    expect(await (await own.fetch('/v1/acl/bootstrap', { method: 'PUT' })).text()).toContain('no longer allowed (reset index: 6)');
  });
});

describe('a snapshot of Consul 1.21 with every kind of record', () => {
  let restored: RunResult;

  beforeAll(async () => {
    restored = await snapshot('restore', rich.snapshot);
  });

  it('lists the peering and what it imported, and no field', () => {
    expect(restored.stderr.split('\n').slice(1, -1)).toEqual([
      '  - Nodes and instances that were imported from peers are left out: "west".',
      '  - The service "consul" lists the servers of this cluster in place of those of Consul: "real".',
      `  - Nodes of Consul's agents are deregistered after 5 minutes unless a Lictor agent of that name has joined: "real".`,
      '  - Peerings are left out, and have to be established again: "west".',
    ]);
  });

  it("gives Consul's answers, at no lower index", async () => {
    for (const [path, { index, body }] of Object.entries(rich.expected.answers)) {
      if (path.endsWith(EXPIRED_TOKEN)) continue;
      const answer = await own.read(path);
      const ignored = ignoredAt(path);
      // A query shuffles its instances.
      if (path.endsWith('/execute')) expect.soft(answer.body).toMatchObject({ Nodes: { length: 2 } });
      else expect.soft(comparable(answer.body, ignored), path).toEqual(comparable(withoutExpiredToken(path, body), ignored));
      expect.soft(answer.index, path).toBeGreaterThanOrEqual(index);
    }
  });

  it('refuses a token that has expired since the save, and deletes it', async () => {
    const { SecretID } = rich.expected.answers[`/v1/acl/token/${EXPIRED_TOKEN}`]!.body as { SecretID: string };
    expect((await new Api(agent.address, SecretID).fetch('/v1/acl/token/self')).status).toBe(403);
    // The API hides an expired token before it is deleted. A plan compares with the store itself.
    const isDeleted = async () => (await snapshot('restore', '-plan', rich.snapshot)).stdout.includes(`  + "${EXPIRED_TOKEN}"`);
    await until(isDeleted, 'the expired token is deleted');
  });

  it('has the large values and flags exactly', async () => {
    expect(Buffer.alloc(1_500_000, 'chunk').equals(await (await own.fetch('/v1/kv/chunked?raw')).bytes())).toBe(true);
    expect(await (await own.fetch('/v1/kv/app/binary')).text()).toMatch(/"Flags": ?18446744073709551615,/);
  });

  it('wakes a blocking query that began at the index of Consul with the next change', async () => {
    const path = '/v1/health/service/web';
    const { index } = await own.read(`${path}?index=${(rich.expected.answers[path]?.index ?? 0) - 1}`);
    const blocked = own.read(`${path}?index=${index}`);
    await own.write('/v1/catalog/deregister', { Node: 'ext1', ServiceID: 'web2' });
    expect((await blocked).body).toHaveLength(1);
  });

  it("signs with Consul's root and a higher serial number", async () => {
    const leaf = await own.get<IssuedCert>('/v1/agent/connect/ca/leaf/web');
    const serialOf = ({ CertPEM }: IssuedCert): number => Number.parseInt(new X509Certificate(CertPEM).serialNumber, 16);
    expect(isTrusted(leaf, rich.expected.answers['/v1/connect/ca/roots']?.body as CaRoots)).toBe(true);
    expect(isTrusted(rich.expected.leaf, await own.get<CaRoots>('/v1/connect/ca/roots'))).toBe(true);
    expect(leaf.ServiceURI).toBe(rich.expected.leaf.ServiceURI);
    expect(serialOf(leaf)).toBeGreaterThan(serialOf(rich.expected.leaf));
  });

  it('is decoded as Consul does, and with the content that Consul 1.21 leaves blank', async () => {
    const ours = parseLines((await snapshot('decode', rich.snapshot)).stdout);
    const theirs = parseLines(readFileSync(join(rich.folder, 'decoded.jsonl'), 'utf8'));
    const blank = ['KVS', 'Session', 'Tombstone', 'PreparedQuery', 'Autopilot', 'ConnectCA'];
    const shown = (lines: readonly Line[]): unknown[] =>
      lines.map((line) => (blank.includes(line.Type) ? line.Type : JSON.parse(JSON.stringify(line).replaceAll('Tags":[]', 'Tags":null'))));
    expect(shown(ours)).toEqual(shown(theirs));
    expect(ours).toContainEqual({ Type: 'KVS', Data: expect.objectContaining({ Key: 'lock', Value: btoa('"holder"') }) });
  });

  it('is inspected with the names of all records', async () => {
    const { stdout, stderr } = await snapshot('inspect', rich.snapshot);
    expect(stdout).toMatch(/^ PeeringTrustBundle +1 /m);
    expect(stdout + stderr).not.toMatch(/Unknown|cannot/);
  });
});

describe("a snapshot of Lictor's own", () => {
  it('has a plan that shows only what has changed since the save', async () => {
    await snapshot('save', 'own.snap');
    await own.write('/v1/config', { Kind: 'service-defaults', Name: 'outside', Protocol: 'tcp' });
    await own.write('/v1/kv/tree/a', undefined, 'DELETE');
    const { stdout } = await snapshot('restore', '-plan', 'own.snap');
    expect(stdout).toContain('Keys:\n  + "tree/a"\n\n');
    expect(stdout).toContain('Config entries:\n  ~ "service-defaults/outside" (ExternalSNI)\n\n');
    expect(stdout).not.toMatch(/Tokens|Consul/);
  });

  it('is decoded with the table of each record', async () => {
    const lines = parseLines((await snapshot('decode', 'own.snap')).stdout);
    expect(lines[0]?.Type).toBe('SnapshotHeader');
    expect(lines).toContainEqual({ Type: 'KVS', Table: 'kv', Data: expect.objectContaining({ Key: 'lock', Value: btoa('"holder"') }) });
    expect(lines).toContainEqual(expect.objectContaining({ Table: 'acl-tokens', Data: expect.objectContaining({ SecretID: OWN_TOKEN }) }));
  });
});

describe('the snapshot of a secondary datacenter', () => {
  it('leaves the cluster its CA', async () => {
    const roots = await own.get<CaRoots>('/v1/connect/ca/roots');
    const file = join(rich.folder, 'secondary.snap');
    const { stdout } = await snapshot('restore', '-plan', file);
    expect(stdout).toContain('The archive has no tokens');
    expect(stdout).toContain('The archive is of another datacenter');
    expect((await snapshot('restore', file)).stderr).toContain('The CA of a secondary datacenter is left out');
    expect(await own.get('/v1/kv/?keys')).toEqual(['second']);
    expect(await own.get('/v1/connect/ca/roots')).toEqual(roots);
    expect(isTrusted(await own.get<IssuedCert>('/v1/agent/connect/ca/leaf/new'), roots)).toBe(true);
  });
});
