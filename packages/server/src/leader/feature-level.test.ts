import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { decode, intentionRequest } from '@lictor/protocol/internal';
import { until } from '@lictor/test-kit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FEATURE_LEVEL, featureLevelOf } from '../fsm/features.ts';
import { type Member, TestCluster } from '../testing/cluster.ts';

const NAMES = ['a', 'b', 'c'] as const;

let folder: string;
let cluster: TestCluster;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'lictor-features-'));
  cluster = new TestCluster({ connectEnabled: false });
});
afterEach(async () => {
  await cluster.stopAll();
  await rm(folder, { recursive: true });
});

const levels = (): readonly number[] => [...cluster.members.values()].map(({ server }) => featureLevelOf(server.store.reader()));

async function upgrade({ name, config }: Member): Promise<void> {
  await cluster.stop(name);
  await cluster.start({ ...config, featureLevel: FEATURE_LEVEL });
}

/** Writes two intentions for names that differ by case, and returns what is stored. */
async function intentionsOfBothSpellings(): Promise<readonly string[]> {
  const { server } = await cluster.leader();
  const intention = decode(intentionRequest, { Action: 'allow' });
  for (const source of ['Web', 'web']) await server.port.call('Intention.UpsertExact', { source, destination: 'billing', intention });
  const { value } = await server.port.call('Intention.List', {});
  return value.map(({ SourceName }) => SourceName);
}

/** The `Format` of the files that name the cluster, which the first release reads before it opens a log. */
async function formats(): Promise<readonly unknown[]> {
  const texts = await Promise.all(NAMES.map((name) => readFile(join(folder, name, 'raft', 'cluster.json'), 'utf8')));
  return texts.map((text) => (JSON.parse(text) as { readonly Format: unknown }).Format);
}

describe('a replicated feature', () => {
  it('is used from the moment on that all servers know it, and then keeps earlier versions out', async () => {
    await Promise.all(NAMES.map((name) => cluster.add(name, { dataDir: join(folder, name), featureLevel: 0 })));
    await cluster.leader();
    for (const name of ['a', 'b']) {
      const member = cluster.members.get(name);
      if (member !== undefined) await upgrade(member);
      await cluster.leader();
    }
    expect(await intentionsOfBothSpellings()).toEqual(['Web', 'web']);
    expect([levels(), await formats()]).toEqual([
      [0, 0, 0],
      [1, 1, 1],
    ]);

    const last = cluster.members.get('c');
    if (last !== undefined) await upgrade(last);
    await until(() => levels().every((level) => level === FEATURE_LEVEL));
    expect(await intentionsOfBothSpellings()).toEqual(['web']);
    await until(async () => (await formats()).every((format) => format === 2));

    const old = await cluster.add('old', { featureLevel: 0 });
    // The older server receives the heartbeats of the others, but they all refuse its own.
    await until(() => old.server.directory.members().length === 4);
    for (const name of NAMES) expect(cluster.members.get(name)?.server.directory.members()).toHaveLength(3);
    expect(old.server.consensus.leaderId).toBe('');
  });
});
