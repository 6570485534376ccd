import type { TrafficEdge } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type Display, limitScrolling, pageRowsOf, renderPlain, renderScreen } from './frame.ts';
import type { Observation } from './observation.ts';
import { applyKey, FIRST_VIEW } from './view.ts';

const NOW = '2026-01-02T15:05:00Z';
const DISPLAY: Display = { columns: 100, rows: 10, hasColor: false };

function edge(Source: string, Destination: string, fields: Partial<TrafficEdge>): TrafficEdge {
  const counts = { Allowed: 0, Denied: 0, Audited: 0, Errors: 0 };
  return { Source, Destination, Protocol: 'http', ...counts, FirstSeen: NOW, LastSeen: NOW, LastOutcome: 'allowed', ...fields };
}

function observed(...Edges: TrafficEdge[]): Observation {
  const traffic = { Since: '2026-01-02T15:04:00Z', Until: NOW, Truncated: false, Edges };
  return { traffic, leader: 'server-1', servers: { healthy: 3, total: 3 }, criticalChecks: 0 };
}

const MESH = observed(
  edge('cron', 'db', { Protocol: 'tcp', Denied: 30, LastOutcome: 'denied', LastDenial: { At: NOW, Rule: 'db/*', Reason: '' } }),
  edge('web', 'api', { Allowed: 6000, Errors: 30, LatencyMs: { P50: 2.5, P99: 48 } }),
  edge('api', 'mail', { Allowed: 120, Errors: 60, LatencyMs: { P50: 20, P99: 30 } }),
  edge('shop', 'api', {
    SourcePeer: 'eu',
    Audited: 3,
    LastOutcome: 'audited',
    LastDenial: { At: NOW, Reason: '' },
    LatencyMs: { P50: 900, P99: 2500 },
  }),
);

function screenAfter(keys: string, display = DISPLAY, observation = MESH): string[] {
  const frame = { observation, failure: '', view: FIRST_VIEW };
  for (const name of keys.split(' ')) {
    const view = applyKey(frame.view, { name, sequence: name.length === 1 ? name : '\x1b' }, pageRowsOf(display));
    if (view === 'quit') return [];
    frame.view = limitScrolling({ ...frame, view }, display);
  }
  return renderScreen(frame, display);
}

const sourcesOf = (lines: string[]): string =>
  lines
    .slice(3, -1)
    .flatMap((line) => /^\S+/.exec(line) ?? [])
    .join(' ');

describe('a frame', () => {
  it('shows the cluster and every edge', () => {
    expect(renderPlain(MESH).split('\n')).toEqual([
      'Leader: server-1   Healthy servers: 3 of 3   Critical checks: 0',
      'Edges: 4   With denials: 1   Period: 1m0s until 15:05:00 UTC',
      'SOURCE        DESTINATION  PROTO  RATE/S  ERRORS    P50   P99  DENIED  RULE',
      'web           api          http      100    0.5%  2.5ms  48ms       -',
      'api           mail         http      2.0     50%   20ms  30ms       -',
      'cron          db           tcp       0.5       -      -     -      30  * => db',
      'peer:eu/shop  api          http     <0.1       -  900ms  2.5s       -  would deny 3: default policy',
    ]);
  });

  it('says what is not known', () => {
    const traffic = { ...observed().traffic, Truncated: true };
    expect(renderPlain({ traffic, leader: '', servers: undefined, criticalChecks: undefined })).toMatch(
      /Leader: none +Healthy servers: unknown.*Edges: 0 \(incomplete\).*No calls were reported/s,
    );
  });

  it('is red only where calls were denied', () => {
    const red = screenAfter('r', { ...DISPLAY, hasColor: true }).filter((line) => line.startsWith('\x1b[31m'));
    expect(red).toEqual([expect.stringContaining('* => db')]);
  });

  it('fits any display, and passes on no control character', () => {
    const texts = fc.string({ unit: fc.constantFrom('a', 'long-name', '😀', '\x1b[2J', '\n', '\x9b', '\u202e'), maxLength: 30 });
    fc.assert(
      fc.property(texts, fc.integer({ min: 1, max: 200 }), fc.integer({ min: 1, max: 12 }), (text, columns, rows) => {
        const denied = edge(text, text, { SourcePeer: text, Denied: 1, LastDenial: { At: NOW, Rule: text, Reason: text } });
        const observation = { ...observed(denied), leader: text };
        const lines = renderScreen({ observation, failure: text, view: FIRST_VIEW }, { columns, rows, hasColor: false });
        expect(lines).toHaveLength(rows);
        expect(lines.filter((line) => line.length > columns || /\p{C}/u.test(line))).toEqual([]);
        expect(renderPlain(observation).match(/\p{C}/gu)).toEqual(['\n', '\n', '\n']);
      }),
    );
  });
});

describe('the keys', () => {
  it.each([
    ['e', 'api web cron peer:eu/shop'],
    ['l', 'peer:eu/shop web api cron'],
    ['d', 'cron peer:eu/shop api web'],
    ['n', 'api cron peer:eu/shop web'],
    ['/ D up b', 'cron'],
    ['/ a p q backspace return n', 'api peer:eu/shop web'],
    ['/ d b return escape', 'web api cron peer:eu/shop'],
  ])('%s show %s', (keys, sources) => {
    expect(sourcesOf(screenAfter(keys))).toBe(sources);
  });

  it('scroll no further than the last page', () => {
    expect(sourcesOf(screenAfter('pagedown pagedown down up', { ...DISPLAY, rows: 6 }))).toBe('api cron');
  });

  it('quit with Ctrl-C while a filter is typed', () => {
    expect(applyKey({ ...FIRST_VIEW, isTyping: true }, { name: 'c', ctrl: true }, 1)).toBe('quit');
  });
});
