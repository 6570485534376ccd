import { X509Certificate } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { join, matchesGlob, relative } from 'node:path';
import type { IssuedCert } from '@lictor/protocol/internal';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts, LICTOR, ROOT, run, TestProcess, until } from '../support/process.ts';
import { RELEASES } from '../surface/lists.ts';
import { isIssuedBy, Sample, splitChain } from './sample.ts';

type Row = Readonly<Record<string, unknown>>;

const SERVERS = ['s1', 's2', 's3'];
const AGENTS = [...SERVERS, 'c1'];

/** An agent that starts with the stored data of an earlier version, at another address. */
class StoredAgent {
  readonly #process: TestProcess;
  readonly #token: string | undefined;
  readonly address: string;

  constructor(sample: Sample, name: string, ports: readonly number[], joins: readonly number[]) {
    const [http = 0, server = 0, lan = 0, wan = 0] = ports;
    this.address = `127.0.0.1:${http}`;
    this.#token = sample.expected.token;
    this.#process = new TestProcess(LICTOR, [
      'agent',
      `-node=${name}`,
      ...(SERVERS.includes(name) ? ['-server'] : []),
      `-data-dir=${join(sample.folder, name)}`,
      '-bind=127.0.0.1',
      `-http-port=${http}`,
      `-server-port=${server}`,
      `-serf-lan-port=${lan}`,
      `-serf-wan-port=${wan}`,
      '-dns-port=-1',
      '-grpc-port=-1',
      '-grpc-tls-port=-1',
      '-retry-interval=1s',
      ...joins.map((port) => `-retry-join=127.0.0.1:${port}`),
      ...sample.flags,
    ]);
  }

  fetch(path: string, token = this.#token, init: RequestInit = {}): Promise<Response> {
    return fetch(`http://${this.address}${path}`, { ...init, headers: token === undefined ? {} : { 'X-Consul-Token': token } });
  }

  async get(path: string): Promise<unknown> {
    const response = await this.fetch(path);
    if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
    return response.json();
  }

  async hasLeader(): Promise<boolean> {
    return (await this.get('/v1/status/leader').catch(() => '')) !== '';
  }

  get output(): string {
    return this.#process.output;
  }

  stop(): Promise<number | null> {
    return this.#process.stop('SIGTERM');
  }
}

describe.each(RELEASES)('the data that release %s has stored', (release) => {
  const agents: StoredAgent[] = [];
  let sample: Sample;

  beforeAll(async () => {
    sample = new Sample(release);
    const ports = await freePorts(16);
    const lanPorts = [2, 6, 10].map((index) => ports[index] ?? 0);
    agents.push(...AGENTS.map((name, index) => new StoredAgent(sample, name, ports.slice(4 * index, 4 * index + 4), lanPorts)));
    for (const agent of agents)
      await until(
        () => agent.hasLeader(),
        () => `a leader:\n${agent.output}`,
      );
  });
  afterAll(async () => {
    await Promise.all(agents.map((agent) => agent.stop()));
    sample?.remove();
  });

  async function expectStoredAnswers(): Promise<void> {
    for (const server of agents.slice(0, SERVERS.length)) {
      for (const [path, answer] of Object.entries(sample.expected.servers)) {
        const read = async (): Promise<unknown> => withoutAgents(await server.get(`${path}${path.includes('?') ? '&' : '?'}stale`));
        // A follower that knows the leader may still be applying its log.
        await expect.poll(read, { message: path }).toEqual(withoutAgents(answer));
      }
    }
  }

  it('is returned by each server unchanged', expectStoredAnswers);

  it('is returned by the client agent unchanged', async () => {
    const [client] = agents.slice(3);
    for (const [path, answer] of Object.entries(sample.expected.agent)) {
      // The output of checks and the addresses of servers are not stored data.
      const got = (await client?.get(path)) as Record<string, Row>;
      const stable = Object.entries(answer as Record<string, Row>).map(([id, row]) => [
        id,
        { ...row, Output: undefined, Status: undefined },
      ]);
      expect(got, path).toMatchObject(JSON.parse(JSON.stringify(Object.fromEntries(stable))) as object);
      expect(Object.keys(got), path).toEqual(Object.keys(answer as object));
    }
  });

  it('has a CA that issues certificates which the stored roots verify', async () => {
    const issued = (await agents.at(-1)?.get('/v1/agent/connect/ca/leaf/web')) as IssuedCert | undefined;
    const [leaf = '', crossSigned = ''] = splitChain(issued?.CertPEM ?? '');
    const rootOf = (isActive: boolean): string => sample.roots.find(({ Active }) => Active === isActive)?.RootCert ?? '';
    expect(isIssuedBy(leaf, rootOf(true))).toBe(true);
    // A proxy that knows only the former root verifies the leaf through the cross-signed certificate that follows it.
    expect([isIssuedBy(leaf, crossSigned), isIssuedBy(crossSigned, rootOf(false))]).toEqual([true, true]);
    const serialOf = (pem: string): bigint => BigInt(`0x${new X509Certificate(pem).serialNumber}`);
    expect(serialOf(leaf)).toBeGreaterThan(serialOf(crossSigned));
  });

  // The first release had no ACLs.
  if (release !== 'e472a30')
    it('has tokens that allow what their policies say, and no more', async () => {
      const tokens = sample.expected.servers['/v1/acl/tokens'] as { Description: string; SecretID: string }[];
      // This token has the policy `web`, which may read the keys below `app/`.
      const secret = tokens.find(({ Description }) => Description === 't8')?.SecretID ?? '';
      for (const agent of agents) {
        const responses = [
          await agent.fetch('/v1/kv/app/key1', secret),
          await agent.fetch('/v1/kv/app/key1', secret, { method: 'DELETE' }),
          await agent.fetch('/v1/kv/locks/one', secret),
          await agent.fetch('/v1/kv/app/key1', 'anonymous'),
        ];
        expect(responses.map(({ status }) => status)).toEqual([200, 403, 403, 403]);
      }
    });

  it('is in files that docs/stored-data.md lists, each with a version that it lists', () => {
    for (const name of AGENTS) {
      const files = globSync('**/*', { cwd: join(sample.folder, name), withFileTypes: true }).filter((entry) => entry.isFile());
      expect(files.length).toBeGreaterThan(3);
      for (const file of files) {
        const path = relative(join(sample.folder, name), join(file.parentPath, file.name));
        const isBinary = /^raft\/(log|snapshots)\//.test(path);
        const version = isBinary ? '1' : versionOf(readFileSync(join(sample.folder, name, path), 'utf8'));
        expect(listedVersions(path), path).toContain(version);
      }
    }
  });

  it('can be restored from a snapshot', async () => {
    const [first] = agents;
    const env = { CONSUL_HTTP_ADDR: first?.address ?? '', CONSUL_HTTP_TOKEN: sample.expected.token ?? '' };
    expect(await run(LICTOR, ['kv', 'delete', '-recurse', 'app/'], { env })).toMatchObject({ code: 0 });
    expect(await run(LICTOR, ['snapshot', 'restore', join(sample.folder, 'backup.snap')], { env })).toMatchObject({ code: 0, stderr: '' });
    await expectStoredAnswers();
  });
});

describe('docs/stored-data.md', () => {
  it('has the versions of the log and of snapshots', () => {
    const versionsIn = (file: string): readonly string[] =>
      readFileSync(join(ROOT, file), 'utf8').match(/(?<=^const \w*VERSION = )\d+/gm) ?? [];
    expect(listedVersions('raft/log/1.log')).toEqual(versionsIn('packages/raft/src/storage/log-record.ts'));
    expect(listedVersions('raft/snapshots/1')).toEqual(versionsIn('packages/raft/src/storage/snapshot-format.ts'));
  });
});

/** Returns the versions that docs/stored-data.md lists for a file of a data directory. */
function listedVersions(file: string): readonly string[] {
  const page = readFileSync(join(ROOT, 'docs/stored-data.md'), 'utf8').split('\n## Upgrades\n')[0] ?? '';
  const rows = [...page.matchAll(/^\| `([^`]+)` \|.*\| ([^|]+) \|$/gm)];
  const row = rows.find(([, name = '']) => (name.endsWith('/') ? file.startsWith(name) : matchesGlob(file, name)));
  return row?.[2]?.split(' or ') ?? [];
}

/**
 * Tells the version of a file by its content: by its number or, for the formats without one, by the form that version 1 has.
 * @throws when the form is unknown: a new form needs a way to tell its version
 */
function versionOf(text: string): string {
  if (/^[0-9a-f-]{36}$/.test(text) || text === '') return '1';
  const [value, ...more] = text.startsWith('{"type":') ? text.trim().split('\n').map(parse) : [parse(text)];
  if (Array.isArray(value) && value.every((key) => typeof key === 'string')) return '1';
  const { Format, version, last_seen_unix: lastSeen } = value as Row;
  if (typeof (Format ?? version) === 'number') return String(Format ?? version);
  const isMemberList = [value, ...more].every((line) => ['alive', 'failed', 'gone', 'left'].includes(String((line as Row)['type'])));
  if (typeof lastSeen === 'number' || isMemberList) return '1';
  throw new Error(`a file without a version: ${text.slice(0, 100)}`);
}

function parse(text: string): unknown {
  return JSON.parse(text) as unknown;
}

/** Removes the rows of the cluster's agents, whose addresses have changed. */
function withoutAgents(answer: unknown): unknown {
  return Array.isArray(answer) ? answer.filter((row: Row) => !/^[sc]\d$/.test(String(row['Node']))) : answer;
}
