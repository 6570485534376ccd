import { runToEnd } from '@lictor/base';
import type { MeshEndpoint, ProxySnapshot } from '@lictor/protocol/internal';
import { seededRandom } from '@lictor/protocol/testing';
import { TEST_SEED } from '@lictor/test-kit';
import { expect, it } from 'vitest';
import { ResourceEncoder } from './ads/index.ts';
import { readSnapshot, SCENARIO_NAMES } from './testing/scenarios.ts';
import { replaceEndpoints, translateSnapshot, type Translation } from './translate.ts';

const PLACEHOLDERS = { ports: Array.from({ length: 10 }, (_, at) => 23_450 + at), folder: '/etc/scenario', peerClusterId: 'peer' };
const ENVIRONMENT = { envoyVersion: '1.40.0', discoversFilters: true };
const random = seededRandom(TEST_SEED);
const pick = <T>(items: readonly T[]): T => items[Math.floor(random.float() * items.length)]!;

function randomEndpoints(count: number): MeshEndpoint[] {
  return Array.from({ length: count }, (_, at) => ({
    ID: `node/${at}`,
    Host: random.float() < 0.005 ? 'db.example' : `192.0.2.${Math.floor(random.float() * 200)}`,
    Port: 21_000,
    Service: pick(['db', 'api']),
    Datacenter: 'dc1',
    Weight: pick([1, 2]),
    Locality: { Region: pick(['eu', 'us']), Zone: pick(['a', 'b']) },
  }));
}

function withOtherInstances(snapshot: ProxySnapshot): ProxySnapshot {
  const [id, upstream] = pick(Object.entries(snapshot.Upstreams));
  const target = pick(Object.keys(upstream.Chain.Targets));
  const Endpoints = { ...upstream.Endpoints, [target]: randomEndpoints(pick([0, 1, 2, 3, 3, 12])) };
  const Unhealthy = { ...upstream.Unhealthy, [target]: randomEndpoints(pick([0, 0, 1, 30])) };
  return { ...snapshot, Upstreams: { ...snapshot.Upstreams, [id]: { ...upstream, Endpoints, Unhealthy } } };
}

function versionsOf({ resources }: Translation): string[] {
  return Object.values(resources).flatMap((byName) => [...byName.values()].map(({ name, version }) => `${name} ${version}`));
}

it('gives a proxy the same resources by replacing its endpoints as by building all of them', () => {
  const encoder = new ResourceEncoder();
  const translate = (snapshot: ProxySnapshot) => runToEnd(translateSnapshot(snapshot, ENVIRONMENT, encoder, undefined));
  let replacedCount = 0;
  for (const name of SCENARIO_NAMES) {
    let last = translate(readSnapshot(name, PLACEHOLDERS));
    for (let round = 0; round < 40 && Object.keys(last.snapshot.Upstreams).length > 0; round++) {
      const snapshot = withOtherInstances(last.snapshot);
      const replaced = runToEnd(replaceEndpoints(last, snapshot, encoder));
      last = replaced ?? translate(snapshot);
      // The copy shares no object with an earlier snapshot, and so no result.
      expect(versionsOf(last), name).toEqual(versionsOf(translate(structuredClone(snapshot))));
      if (replaced !== undefined) replacedCount++;
    }
    const { Inbound } = last.snapshot;
    const denying = { ...last.snapshot, Inbound: { ...Inbound, DefaultAllow: !Inbound.DefaultAllow } };
    expect(runToEnd(replaceEndpoints(last, denying, encoder))).toBeUndefined();
  }
  expect(replacedCount).toBeGreaterThan(20);
});

it('encodes each resource once for proxies whose translations take turns, also when the first is cancelled', () => {
  let encodedCount = 0;
  const encoder = new ResourceEncoder(() => encodedCount++);
  const start = () => translateSnapshot(readSnapshot('sidecar-transparent', PLACEHOLDERS), ENVIRONMENT, encoder, undefined);
  const [cancelled, second, third] = [start(), start(), start()];
  const hasBegun = (): boolean => encodedCount >= 3;
  while (!hasBegun()) cancelled.next();
  for (let step = 0; step < 2; step++) cancelled.next();
  let next = second.next();
  for (; next.done !== true; next = second.next()) third.next();
  expect(encodedCount).toBe(versionsOf(next.value).length);
});
