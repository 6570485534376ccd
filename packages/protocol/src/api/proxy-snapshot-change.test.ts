import { describe, expect, it } from 'vitest';
import type { ProxySnapshot } from './proxy-snapshot.ts';
import { applyChange, changeBetween } from './proxy-snapshot-change.ts';

describe('the change between two snapshots', () => {
  it('ends the taps that the first snapshot of a new stream does not mention', () => {
    const untapped = { Service: 'api', Upstreams: {} } as ProxySnapshot;
    const tapped = { ...untapped, Taps: [{ ID: '1', Filter: {}, PerSecond: 1, Destination: 'api', Node: 'n1', Instance: 'api-1' }] };
    expect(applyChange(untapped, changeBetween(untapped, tapped))).toEqual(tapped);
    expect(applyChange(tapped, changeBetween(tapped, untapped)).Taps).toEqual([]);
    expect(changeBetween(untapped, untapped)).toEqual({});
  });
});
