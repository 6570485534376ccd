import type { EdgeReport } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { authorizeReport } from './report.ts';

const COUNTS = { Allowed: 0, Denied: 1, Audited: 0, Errors: 0, Latency: [] };
const DENIED: EdgeReport = { Source: 'web', SourcePeer: '', Destination: 'db', Protocol: 'tcp', LastOutcome: 'denied', ...COUNTS };

function reportAs(service: string, edge: EdgeReport): void {
  const allows = (_resource: string, name: string): boolean => name === service;
  authorizeReport({ accessorId: 'a', allows, allowsPrefix: allows, allowsAny: () => true }, { Edges: [edge], Truncated: false });
}

describe('a report of traffic', () => {
  it('may have denials from either end of an edge, and from nobody else', () => {
    for (const service of ['web', 'db']) expect(() => reportAs(service, DENIED)).not.toThrow();
    expect(() => reportAs('other', DENIED)).toThrow('on "db"');
  });

  it.each<Partial<EdgeReport>>([
    { Allowed: 1 },
    { Audited: 1 },
    { Errors: 1 },
    { Latency: [1] },
    { Denied: 0 },
    { LastOutcome: 'allowed' },
    { SourcePeer: 'east' },
  ])('may have %j only from the destination', (change) => {
    expect(() => reportAs('db', { ...DENIED, ...change })).not.toThrow();
    expect(() => reportAs('web', { ...DENIED, ...change })).toThrow('on "db"');
  });
});
