import { runToEnd, seededRandom } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import { sampleOf } from '@lictor/test-kit';
import { MeshRuntime } from '@lictor/traffic/internal';
import { ResourceEncoder, translateSnapshot } from '@lictor/xds/internal';
import { readSnapshot, SCENARIO_NAMES } from '@lictor/xds/internal/testing';
import { describe, expect, it, vi } from 'vitest';

const PLACEHOLDERS = { ports: Array.from({ length: 10 }, (_, at) => 23_450 + at), folder: '/etc/scenario', peerClusterId: 'peer' };
const SIDECARS = SCENARIO_NAMES.map((name) => readSnapshot(name, PLACEHOLDERS)).filter(({ Sidecar }) => Sidecar);
const NUMBERS = [-1, 2 ** 53];

/** Yields a copy of a value for each way of replacing one of its numbers, with the place of that number. */
function* withOneBadNumber(value: unknown, place = ''): Generator<readonly [string, unknown]> {
  if (typeof value === 'number') yield* NUMBERS.map((bad) => [`${place} = ${bad}`, bad] as const);
  if (typeof value !== 'object' || value === null) return;
  for (const [key, member] of Object.entries(value)) {
    for (const [where, bad] of withOneBadNumber(member, `${place}.${key}`))
      yield [where, Array.isArray(value) ? value.with(Number(key), bad) : { ...value, [key]: bad }];
  }
}

function variantsOf(snapshot: ProxySnapshot): readonly (readonly [string, ProxySnapshot])[] {
  const all = [...withOneBadNumber(snapshot.Upstreams)];
  return sampleOf(all, 60).map(([place, Upstreams]) => [place, { ...snapshot, Upstreams } as ProxySnapshot]);
}

describe('an unusable upstream', () => {
  it('leaves the resources that carry the intentions to Envoy as they are', () => {
    const encoder = new ResourceEncoder();
    const inboundOf = (snapshot: ProxySnapshot): readonly string[] => {
      const { listeners, filters } = runToEnd(translateSnapshot(snapshot, { discoversFilters: true }, encoder, undefined)).resources;
      return [...listeners.values().filter(({ hasIntentions }) => hasIntentions), ...filters!.values()].map(({ version }) => version);
    };
    for (const snapshot of SIDECARS) {
      const wanted = inboundOf(snapshot);
      for (const [place, variant] of variantsOf(snapshot)) expect(inboundOf(variant), place).toEqual(wanted);
    }
  });

  it('does not keep the built-in proxy from closing the connections that are now denied', () => {
    const malformed = { ...SIDECARS[0], Upstreams: { broken: {} } } as unknown as ProxySnapshot;
    for (const [place, variant] of [...SIDECARS.flatMap(variantsOf), ['a missing chain', malformed] as const]) {
      const runtime = new MeshRuntime({ clock: new FakeClock(), random: seededRandom(1), logger: new MemoryLogger() });
      const onRevocation = vi.fn();
      runtime.observe({ onRevocation });
      runtime.update(variant);
      runtime.close('the test is over');
      expect(onRevocation, place).toHaveBeenCalledOnce();
    }
  });
});
