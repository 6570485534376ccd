import type { LictorClient } from '@lictor/sdk';
import { FIRST_SEED, until, volume } from '@lictor/test-kit';
import { startCluster } from '@lictor/testing/cluster';
import { LictorCluster } from '@lictor/testing/containers';
import fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { prepareImage } from './support/engine.ts';

/** What both kinds of cluster can do with an agent. */
interface Member extends Record<'kill' | 'revive' | 'cut' | 'heal', () => unknown> {
  client(token?: string): LictorClient;
}

const SHAPE = { servers: 3, clients: 1, acl: true };
const CONFIG = { autopilot: { min_quorum: 3, server_stabilization_time: '1s' } };
const REPAIRS = { kill: 'revive', cut: 'heal' } as const;
const PATIENTLY = { retryErrors: true, timeoutMs: 180_000 };
const hasImage = prepareImage() === undefined;

async function inProcess(): Promise<Member[]> {
  const cluster = await startCluster({ ...SHAPE, faults: true, hcl: JSON.stringify(CONFIG) });
  onTestFinished(() => cluster.stop());
  const isolated = new Set<{ name: string }>();
  return [...cluster.servers, ...cluster.clients].map((agent) => ({
    client: (token) => (token === undefined ? agent.client : agent.clientWith(token)),
    kill: () => agent.kill(),
    revive: () => agent.start(),
    cut: () => {
      isolated.add(agent);
      cluster.faults.isolate(agent);
    },
    heal: () => {
      isolated.delete(agent);
      cluster.faults.heal();
      for (const other of isolated) cluster.faults.isolate(other);
    },
  }));
}

async function inContainers(): Promise<Member[]> {
  const cluster = await new LictorCluster({ ...SHAPE, config: CONFIG }).start();
  onTestFinished(() => cluster.stop());
  return cluster.agents.map((agent) => ({
    client: (token) => {
      const client = agent.client(token === undefined ? {} : { token });
      onTestFinished(() => client.close());
      return client;
    },
    kill: () => agent.kill(),
    revive: () => agent.revive(),
    cut: () => cluster.cut(agent),
    heal: () => cluster.heal(agent),
  }));
}

const fault = fc.record({ at: fc.nat(3), kind: fc.constantFrom('kill', 'cut') });
const faultPair = fc.uniqueArray(fault, { selector: ({ at }) => at, minLength: 2, maxLength: 2 });
const rounds = fc.sample(fc.tuple(faultPair, fc.boolean()), { seed: FIRST_SEED, numRuns: volume(1, 8) });

describe.each([
  ['in this process', inProcess, true],
  ['in containers', inContainers, hasImage],
])('a test cluster %s', (_where, start, canRun) => {
  it.runIf(canRun)('keeps its members, data and ACLs through faults that are repaired in any order', async () => {
    const members = await start();
    const isWhole = async ({ operator, agent }: LictorClient): Promise<boolean> => {
      const { Healthy, Voters } = await operator.autopilotState();
      return Healthy && Voters?.length === 3 && (await agent.members()).filter(({ Status }) => Status === 1).length === 4;
    };
    for (const [round, [faults, isReversed]] of rounds.entries()) {
      const writer = members[3]!.client();
      await until(async () => (await isWhole(writer)) && writer.kv.put(`round/${round}`, ''), 'a write', PATIENTLY);
      for (const { at, kind } of faults) await members[at]![kind]();
      for (const { at, kind } of isReversed ? faults.toReversed() : faults) await members[at]![REPAIRS[kind]]();

      for (const member of members) {
        const [reader, anonymous] = [member.client(), member.client('')];
        const read = async () => (await isWhole(reader)) && reader.kv.keys('round/');
        expect((await until(read, `recovery from ${JSON.stringify(faults)}`, PATIENTLY)).value).toHaveLength(round + 1);
        await expect.poll(() => anonymous.kv.put('round/denied', '').catch((error: unknown) => error)).toMatchObject({ status: 403 });
      }
    }
  });
});
