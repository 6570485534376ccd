import type { TrafficEdge } from '@lictor/protocol';
import { expect, it } from 'vitest';
import { edgesAround, edgesToDraw, MAX_DRAWN_EDGES } from './select-edges.ts';

function edge([Source = '', Destination = '']: string, more: Partial<TrafficEdge> = {}): TrafficEdge {
  return {
    Source,
    Destination,
    Protocol: 'tcp',
    Allowed: 1,
    Denied: 0,
    Audited: 0,
    Errors: 0,
    FirstSeen: '',
    LastSeen: '',
    LastOutcome: 'allowed',
    ...more,
  };
}

it("walks in both directions through cycles, and takes no peer's service for the local one", () => {
  const all = [...['ab', 'bc', 'cd', 'dc', 'xc', 'za'].map((ends) => edge(ends)), edge('by', { SourcePeer: 'west' })];
  const around = (hops: number) => edgesAround(all, 'b', hops).map(({ Source, Destination }) => Source + Destination);
  expect(around(1)).toEqual(['bc', 'ab']);
  expect(around(Infinity)).toEqual(['bc', 'cd', 'dc', 'ab', 'za']);
});

it('draws a quiet denied edge before busy ones', () => {
  const denied = edge('xy', { LastOutcome: 'denied' });
  const drawn = edgesToDraw([...Array.from({ length: 100 }, () => edge('ab', { Allowed: 1000 })), denied]);
  expect(drawn).toHaveLength(MAX_DRAWN_EDGES);
  expect(drawn).toContain(denied);
});
