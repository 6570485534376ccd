import { runToEnd, seededRandom } from '@lictor/base';
import type { MeshEndpoint, ProxySnapshot } from '@lictor/protocol/internal';
import { FIRST_SEED } from '@lictor/test-kit';
import { expect, it } from 'vitest';
import { ResourceEncoder } from './ads/encoder.ts';
import { readSnapshot, SCENARIO_NAMES } from './testing/scenarios.ts';
import { translateSnapshot, type Translation, updateTranslation } from './translate.ts';

const PLACEHOLDERS = { ports: Array.from({ length: 10 }, (_, at) => 23_450 + at), folder: '/etc/scenario', peerClusterId: 'peer' };
const ENVIRONMENT = { envoyVersion: '1.40.0', discoversFilters: true, trafficLog: { cluster: 'local_agent', name: 'log' } };
const random = seededRandom(FIRST_SEED);
const pick = <T>(items: readonly T[]): T => items[Math.floor(random.float() * items.length)]!;

const SNAPSHOTS = new Map(SCENARIO_NAMES.map((name) => [name, readSnapshot(name, PLACEHOLDERS)]));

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
  if (Object.keys(snapshot.Upstreams).length === 0) return snapshot;
  const [id, upstream] = pick(Object.entries(snapshot.Upstreams));
  const target = pick(Object.keys(upstream.Chain.Targets));
  const Endpoints = { ...upstream.Endpoints, [target]: randomEndpoints(pick([0, 1, 2, 3, 3, 12])) };
  const Unhealthy = { ...upstream.Unhealthy, [target]: randomEndpoints(pick([0, 0, 1, 30])) };
  return { ...snapshot, Upstreams: { ...snapshot.Upstreams, [id]: { ...upstream, Endpoints, Unhealthy } } };
}

function withOtherIntentions(snapshot: ProxySnapshot): ProxySnapshot {
  const { Intentions, JwtProviders } = pick([...SNAPSHOTS.values()]).Inbound;
  return { ...snapshot, Inbound: { ...snapshot.Inbound, Intentions, JwtProviders, DefaultAllow: pick([true, false]) } };
}

function withOtherLeaf(snapshot: ProxySnapshot): ProxySnapshot {
  return { ...snapshot, Leaf: { ...snapshot.Leaf, CertPEM: String(random.float()) } };
}

function withOtherRoots(snapshot: ProxySnapshot): ProxySnapshot {
  const Roots = snapshot.Roots.Roots.map((root) => ({ ...root, RootCert: String(random.float()) }));
  return { ...snapshot, Roots: { ...snapshot.Roots, Roots } };
}

function withOtherSetting(snapshot: ProxySnapshot): ProxySnapshot {
  const key = pick([
    'local_connect_timeout_ms',
    'local_idle_timeout_ms',
    'local_request_timeout_ms',
    'max_inbound_connections',
    'max_request_headers_kb',
    'xds_fetch_timeout_ms',
  ]);
  return { ...snapshot, Inbound: { ...snapshot.Inbound, Config: { ...snapshot.Inbound.Config, [key]: pick([0, 7, 70, 'invalid']) } } };
}

function withOtherPeers(snapshot: ProxySnapshot): ProxySnapshot {
  const Peers = snapshot.Inbound.Peers?.length ? [] : [...SNAPSHOTS.values()].find(({ Inbound }) => Inbound.Peers)!.Inbound.Peers!;
  return { ...snapshot, Inbound: { ...snapshot.Inbound, Peers } };
}

function versionsOf({ resources }: Translation): string[] {
  return Object.values(resources).flatMap((byName) => [...byName.values()].map(({ name, version }) => `${name} ${version}`));
}

it('gives a proxy the same resources and warnings by updating some as by building all of them', () => {
  const encoder = new ResourceEncoder();
  const translate = (snapshot: ProxySnapshot) => runToEnd(translateSnapshot(snapshot, ENVIRONMENT, encoder, undefined));
  const changes = [withOtherInstances, withOtherIntentions, withOtherLeaf, withOtherRoots, withOtherSetting];
  let replacedCount = 0;
  const updatedBy = new Set<unknown>();
  for (const [name, first] of SNAPSHOTS) {
    let last = translate(first);
    for (let round = 0; round < 60; round++) {
      const change = round === 30 ? withOtherPeers : pick(changes);
      const snapshot = change(round % 2 === 0 ? last.snapshot : withOtherInstances(last.snapshot));
      const updated = runToEnd(updateTranslation(last, snapshot, ENVIRONMENT, encoder));
      if (updated !== undefined) updatedBy.add(change);
      if (updated !== undefined && snapshot.Upstreams !== last.snapshot.Upstreams) replacedCount++;
      last = updated ?? translate(snapshot);
      // The copy shares no object with an earlier snapshot, and so no result.
      const expected = translate(structuredClone(snapshot));
      expect([versionsOf(last), last.warnings], `${name}, ${change.name}`).toEqual([versionsOf(expected), expected.warnings]);
    }
  }
  expect(replacedCount).toBeGreaterThan(20);
  expect(updatedBy).toEqual(new Set(changes));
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
