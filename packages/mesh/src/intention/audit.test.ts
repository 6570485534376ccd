import { FakeClock } from '@lictor/base/testing';
import { decode, type Intention, intention, type TrafficEdge } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import type { CanonicalRequest } from '../canonical-request/canonical-request.ts';
import { parseConfigEntry } from '../config-entry/parse.ts';
import { AuditLog } from './audit.ts';
import { compileIntentions } from './compile.ts';
import { type DefaultPolicy, evaluateIntention } from './evaluate.ts';
import { parseRequestSketch } from './explanation.ts';
import { intentionPrecedence } from './precedence.ts';
import { suggestIntentions } from './suggest.ts';

const ALLOW = { Action: 'allow' };
const DENY = { Action: 'deny' };
const AUDITED = { Action: 'deny', Audit: true };
const JWT = { Providers: [{ Name: 'login' }] };
const OPEN: DefaultPolicy = { defaultVerdict: 'allow' };
const AUDITING: DefaultPolicy = { defaultVerdict: 'deny', audit: 'mesh' };
const onAdmin = (fields: object) => ({ Permissions: [{ HTTP: { PathPrefix: '/admin' }, ...fields }] });
const requestFor = (path: string) => parseRequestSketch({ path }) as CanonicalRequest | undefined;

function rule(SourceName: string, DestinationName: string, fields: object): Intention {
  return decode(intention, { SourceName, DestinationName, Precedence: intentionPrecedence(SourceName, DestinationName), ...fields });
}

function decide(intentions: readonly Intention[], policy: DefaultPolicy, request?: CanonicalRequest) {
  const decision = evaluateIntention({ source: { name: 'web' }, destination: 'db', intentions, ...policy, ...(request && { request }) });
  expect(compileIntentions('db', intentions, policy).decide({ name: 'web' }, request)).toEqual(decision);
  return decision;
}

const rulesOf = (...kinds: object[]) =>
  fc
    .tuple(fc.constantFrom('web', 'WEB', 'cron', '*'), fc.constantFrom('db', '*'), fc.constantFrom(...kinds))
    .map((parts) => rule(...parts));
const ruleSets = fc.uniqueArray(rulesOf(ALLOW, DENY, AUDITED, onAdmin(ALLOW), onAdmin(DENY), onAdmin({ ...ALLOW, JWT })), {
  maxLength: 4,
  selector: (each) => `${each.SourceName} ${each.DestinationName}`,
});
const policies = fc.record({ defaultVerdict: fc.constantFrom('allow', 'deny'), audit: fc.constantFrom(undefined, 'mesh') });
const requests = fc.constantFrom('', '/', '/admin').map(requestFor);
const enforced = (rules: readonly Intention[]) => rules.map((each) => ({ ...each, Audit: false }));

describe('audit mode', () => {
  it('never changes a verdict by an added audited denial', () => {
    fc.assert(
      fc.property(ruleSets, rulesOf(AUDITED), policies, requests, (rules, added, policy, request) => {
        expect(decide([...rules, added], policy, request).verdict).toBe(decide(rules, policy, request).verdict);
      }),
    );
  });

  it('foretells the verdict of enforcement, which is also that of a proxy that does not know it', () => {
    fc.assert(
      fc.property(ruleSets, policies, requests, (rules, policy, request) => {
        const { verdict, shadowVerdict = verdict } = decide(rules, policy, request);
        expect(shadowVerdict).toBe(decide(enforced(rules), { ...policy, audit: undefined }, request).verdict);
      }),
    );
  });

  it('names the rule that would deny', () => {
    const audited = { verdict: 'allow', shadowVerdict: 'deny', ruleId: 'db/web' };
    expect(decide([rule('web', 'db', AUDITED), rule('*', 'db', ALLOW)], OPEN)).toMatchObject(audited);
    expect(decide([rule('web', 'db', DENY)], AUDITING)).toMatchObject(audited);
  });

  it('does not waive an error, even beside a plain denial', () => {
    const broken = rule('web', 'db', { Permissions: [{ ...ALLOW, HTTP: { PathRegex: '(' } }] });
    expect(decide([rule('WEB', 'db', DENY), broken], AUDITING, requestFor('/'))).toMatchObject({ verdict: 'deny', layer: 'error' });
  });

  it.each(['web', 'cron'])('does not waive the JWT in a permission of %s', (source) => {
    const rules = [rule(source, 'db', onAdmin({ ...ALLOW, JWT }))];
    const verdicts = ['', '/admin', '/admin;x', '/shop'].map((path) => decide(rules, AUDITING, requestFor(path)).verdict);
    expect(verdicts).toEqual(['deny', 'deny', 'deny', 'allow']);
    expect(decide(rules, AUDITING, { ...requestFor('/admin')!, claims: new Map([['login', {}]]) }).verdict).toBe('allow');
  });

  it('logs each pair once a minute, and at most 100 pairs', async () => {
    const [clock, warn] = [new FakeClock(), vi.fn<() => void>()];
    const log = new AuditLog({ warn }, clock);
    const audited = decide([], AUDITING);
    for (const decision of [audited, audited, decide([], OPEN)]) log.record(decision);
    expect([warn.mock.calls.length, log.total]).toEqual([1, 2]);
    await clock.advance(60_000);
    for (let at = 0; at < 200; at++) log.record({ ...audited, source: { name: String(at) } });
    expect([warn.mock.calls.length, log.total]).toEqual([101, 202]);
  });
});

describe('the switches', () => {
  const parse = (fields: object) => parseConfigEntry({ Kind: 'service-intentions', Name: 'db', ...fields });

  it('leave no trace in an entry or its hash while they are off', () => {
    const source = { Name: 'web', ...DENY };
    expect(parse({ Audit: false, Sources: [{ ...source, Audit: false }] })).toEqual(parse({ Sources: [source] }));
    expect(parseConfigEntry({ Kind: 'mesh', AuditIntentions: false })).not.toHaveProperty('AuditIntentions');
  });

  it.each([
    [{ Sources: [{ Name: 'web', ...ALLOW, Audit: true }] }, "requires the Action 'deny'"],
    [{ Sources: [{ Name: 'web', ...onAdmin(DENY), Audit: true }] }, "requires the Action 'deny'"],
    [{ Name: '*', Audit: true }, 'AuditIntentions'],
    [{ Audit: true, JWT }, 'At least one source'],
  ])('are refused in %j', (fields, message) => {
    expect(() => parse(fields)).toThrow(message);
  });
});

describe('suggestions', () => {
  const seen = { Source: 'web', Destination: 'db', FirstSeen: '2030-01-02T00:00:00Z', LastSeen: '2030-01-03T00:00:00Z' };
  const edge: TrafficEdge = { ...seen, Protocol: 'http', Allowed: 2, Audited: 1, Denied: 0, Errors: 0, LastOutcome: 'allowed' };

  it.each([
    ['default', true, []],
    ['wildcard', true, [rule('*', '*', ALLOW)]],
    ['wildcard', false, [rule('*', 'db', ALLOW)]],
    ['audit', true, [rule('*', 'db', AUDITED)]],
  ])('tell that a pair passes by %s, and whether it breaks (%s)', (PassesBy, BreaksUnderDefaultDeny, rules) => {
    expect(suggestIntentions('db', [edge], rules, OPEN).Suggestions).toEqual([{ ...seen, Calls: 3, PassesBy, BreaksUnderDefaultDeny }]);
  });

  it.each([
    ['was only denied', { Allowed: 0, Audited: 0, Denied: 5, LastOutcome: 'denied' as const }, [], 0],
    ['has a wildcard as its name', { Source: '*' }, [], 0],
    ['is denied by now', {}, [rule('*', 'db', DENY)], 0],
    ['has its own allow', {}, [rule('WEB', 'db', ALLOW)], 0],
    ['has its own audited denial', {}, [rule('web', 'db', AUDITED)], 1],
    ["falls under a wildcard's permissions", {}, [rule('*', 'db', onAdmin(DENY))], 1],
    ['would need a JWT as a source', {}, [rule('cron', 'db', { ...ALLOW, JWT })], 1],
  ])('leave out a pair that %s', (_name, fields, rules, unsettled) => {
    const { Suggestions, Unsettled } = suggestIntentions('db', [{ ...edge, ...fields }], rules, OPEN);
    expect([Suggestions.length, Unsettled.length]).toEqual([0, unsettled]);
  });

  it.each([
    ['by a wildcard', [rule('*', 'db', DENY)], [{ Source: 'web', Calls: 5 }]],
    ['on purpose', [rule('web', 'db', DENY)], []],
    ['no longer', [], []],
  ])('list a pair apart only while it lacks an intention, when it is denied %s', (_name, rules, listed) => {
    const { Suggestions, Denied = [] } = suggestIntentions(
      'db',
      [{ ...edge, Allowed: 0, Audited: 0, Denied: 5, LastOutcome: 'denied' }],
      rules,
      OPEN,
    );
    expect([Suggestions, Denied]).toMatchObject([[], listed]);
  });

  it('include a connection that is older than the period', () => {
    expect(suggestIntentions('db', [{ ...edge, Allowed: 0, Audited: 0 }], [], OPEN).Suggestions).toMatchObject([{ Calls: 0 }]);
  });

  it("join the protocols of a pair, and keep a peer's service apart", () => {
    const FirstSeen = '2030-01-01T00:00:00Z';
    const { Suggestions } = suggestIntentions(
      'db',
      [{ ...edge, SourcePeer: 'east' }, edge, { ...edge, Protocol: 'tcp', FirstSeen }],
      [],
      OPEN,
    );
    expect(Suggestions).toMatchObject([
      { ...seen, FirstSeen, Calls: 6 },
      { SourcePeer: 'east', Calls: 3 },
    ]);
  });

  it('open nothing, and miss no call that default deny would break', () => {
    fc.assert(
      fc.property(ruleSets, policies, requests, (rules, policy, request) => {
        const { Suggestions, Unsettled } = suggestIntentions('db', [edge], rules, policy);
        if (decide(rules, policy, request).verdict === 'deny') expect(Suggestions).toEqual([]);
        else if (decide(enforced(rules), { defaultVerdict: 'deny' }, request).verdict === 'deny')
          expect([...Suggestions.filter((each) => each.BreaksUnderDefaultDeny), ...Unsettled]).toHaveLength(1);
      }),
    );
  });
});
