import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, matchesGlob, relative } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until, freePorts, LICTOR, ROOT, run, TestProcess } from '../support/process.ts';
import { ANY_AGE } from './flags.ts';

type Row = Readonly<Record<string, unknown>>;

interface Expected {
  /** Expected responses by path, of any server and of the client agent. */
  readonly servers: Readonly<Record<string, unknown>>;
  readonly agent: Readonly<Record<string, unknown>>;
}

/** An agent that starts with the stored data of an earlier version, at another address. */
class StoredAgent {
  readonly #process: TestProcess;
  readonly address: string;

  constructor(folder: string, ports: readonly number[], joins: readonly number[], flags: readonly string[]) {
    const [http = 0, server = 0, lan = 0, wan = 0] = ports;
    this.address = `127.0.0.1:${http}`;
    this.#process = new TestProcess(LICTOR, [
      'agent',
      `-data-dir=${folder}`,
      '-bind=127.0.0.1',
      `-http-port=${http}`,
      `-server-port=${server}`,
      `-serf-lan-port=${lan}`,
      `-serf-wan-port=${wan}`,
      '-dns-port=-1',
      '-grpc-port=-1',
      '-grpc-tls-port=-1',
      '-retry-interval=1s',
      ANY_AGE,
      ...joins.map((port) => `-retry-join=127.0.0.1:${port}`),
      ...flags,
    ]);
  }

  async get(path: string): Promise<unknown> {
    const response = await fetch(`http://${this.address}${path}`);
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

describe.each(['e472a30'])('the data that version %s has stored', (version) => {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-stored-'));
  const agents: StoredAgent[] = [];
  let expected: Expected;

  beforeAll(async () => {
    const unpacked = await run('tar', ['-xzf', join(import.meta.dirname, `${version}.tgz`), '-C', folder]);
    expect(unpacked).toMatchObject({ code: 0, stderr: '' });
    expected = JSON.parse(readFileSync(join(folder, 'expected.json'), 'utf8')) as Expected;
    const ports = await freePorts(16);
    const lanPorts = [2, 6, 10].map((index) => ports[index] ?? 0);
    for (const [index, name] of ['s1', 's2', 's3', 'c1'].entries()) {
      const flags = name === 'c1' ? [`-node=${name}`] : [`-node=${name}`, '-server'];
      agents.push(new StoredAgent(join(folder, name), ports.slice(4 * index, 4 * index + 4), lanPorts, flags));
    }
    for (const agent of agents)
      await until(
        () => agent.hasLeader(),
        () => `a leader:\n${agent.output}`,
      );
  });
  afterAll(async () => {
    await Promise.all(agents.map((agent) => agent.stop()));
    rmSync(folder, { recursive: true, force: true });
  });

  it('is returned by each server unchanged', async () => {
    for (const server of agents.slice(0, 3)) {
      for (const [path, answer] of Object.entries(expected.servers)) {
        const got = await server.get(`${path}${path.includes('?') ? '&' : '?'}stale`);
        expect(withoutAgents(got), path).toEqual(withoutAgents(answer));
      }
    }
  });

  it('is returned by the client agent unchanged', async () => {
    const [client] = agents.slice(3);
    for (const [path, answer] of Object.entries(expected.agent)) {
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

  it('is in files that docs/stored-data.md lists, each with a version that it lists', () => {
    for (const name of ['s1', 's2', 's3', 'c1']) {
      const files = globSync('**/*', { cwd: join(folder, name), withFileTypes: true }).filter((entry) => entry.isFile());
      expect(files.length).toBeGreaterThan(3);
      for (const file of files) {
        const path = relative(join(folder, name), join(file.parentPath, file.name));
        const isBinary = /^raft\/(log|snapshots)\//.test(path);
        const version = isBinary ? '1' : versionOf(readFileSync(join(folder, name, path), 'utf8'));
        expect(listedVersions(path), path).toContain(version);
      }
    }
  });

  it('can be restored from a snapshot', async () => {
    const [first] = agents;
    const env = { CONSUL_HTTP_ADDR: first?.address ?? '' };
    expect(await run(LICTOR, ['kv', 'delete', '-recurse', 'app/'], { env })).toMatchObject({ code: 0 });
    expect(await run(LICTOR, ['snapshot', 'restore', join(folder, 'backup.snap')], { env })).toMatchObject({ code: 0, stderr: '' });
    const path = '/v1/kv/app/?recurse';
    const values = (answer: unknown): unknown[] => (answer as Row[]).map(({ Key, Value, Flags }) => ({ Key, Value, Flags }));
    expect(values(await first?.get(path))).toEqual(values(expected.servers[path]));
  });
});

describe('docs/stored-data.md', () => {
  it('has the versions of the log and of snapshots', () => {
    const versionIn = (file: string): string => /const VERSION = (\d+);/.exec(readFileSync(join(ROOT, file), 'utf8'))?.[1] ?? '';
    expect(listedVersions('raft/log/1.log')).toEqual([versionIn('packages/raft/src/storage/log-record.ts')]);
    expect(listedVersions('raft/snapshots/1')).toEqual([versionIn('packages/raft/src/storage/snapshot-format.ts')]);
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
