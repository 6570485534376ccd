import type { TrafficEdge } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { formatRate, formatShare } from '../../text/format.ts';
import { figuresOf } from './figures.ts';

const PERIOD = { Since: '2026-01-01T00:00:00Z', Until: '2026-01-01T00:01:40Z' };

function edge(counts: Partial<TrafficEdge>): TrafficEdge {
  const seen = { FirstSeen: PERIOD.Since, LastSeen: PERIOD.Until, LastOutcome: 'allowed' } as const;
  return { Source: 'web', Destination: 'api', Protocol: 'http', Allowed: 0, Denied: 0, Audited: 0, Errors: 0, ...seen, ...counts };
}

describe('the figures of traffic', () => {
  it('add up the edges of a service', () => {
    const edges = [
      edge({ Allowed: 300, Errors: 20, LatencyMs: { P50: 10, P99: 50 } }),
      edge({ Allowed: 100, Denied: 100, LatencyMs: { P50: 30, P99: 40 } }),
    ];
    expect(figuresOf(edges, PERIOD)).toMatchObject({ perSecond: 5, success: 0.95, denied: 0.2, latencyMs: { P50: 15, P99: 50 } });
  });

  it.each([
    [{}, 'none'],
    [{ Allowed: 1000, Errors: 9 }, 'none'],
    [{ Allowed: 10, Audited: 1 }, 'audited'],
    [{ Allowed: 100, Errors: 2 }, 'some errors'],
    [{ Allowed: 55, Denied: 45 }, 'partly denied'],
    [{ Denied: 3 }, 'denied'],
    [{ Allowed: 100, Errors: 87 }, 'failing'],
    [{ Errors: 1 }, 'failing'],
  ])('call %j "%s", whatever happened to the last call', (counts, trouble) => {
    expect(figuresOf([edge(counts)], PERIOD).trouble).toBe(trouble);
  });

  it('never round a rare call or failure away', () => {
    expect([0, 1 / 3600, 1 / 60, 0.25, 1234].map(formatRate)).toEqual(['0/s', '1/h', '1/min', '0.25/s', '1.2K/s']);
    expect([0, 0.00001, 0.456, 0.99999, 1].map(formatShare)).toEqual(['0 %', '0.1 %', '46 %', '99.9 %', '100 %']);
  });
});
