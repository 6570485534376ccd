import { seededRandom, silentLogger } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { PRODUCTION_RULES } from '@lictor/config/internal';
import { loadTexts } from '@lictor/config/internal/testing';
import type { QueryRequest, ReceivedQuery } from '@lictor/gossip';
import type { Member } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { startProductionSurveys } from './production.ts';
import { MAX_ASKED_AGAIN, type SurveyPool } from './query.ts';
import { answerSurveys, surveyPool } from './survey.ts';
import type { Readings } from './vitals.ts';

const READINGS: Readings = {
  version: '1',
  disk: null,
  diskError: '',
  certificates: [],
  syncError: '',
  deniedWrites: 0,
  absentProxies: 0,
  snapshotIntervalMs: 0,
};
const VITALS = JSON.stringify({ ...READINGS, nowMs: 0, heldMs: 0, laterField: true });

/** A pool whose members do what `reply` says: answer with a text, only acknowledge (true), or nothing (false). */
function scriptedPool(names: readonly string[], reply: (name: string, isAgain: boolean) => string | boolean) {
  const requests: QueryRequest[] = [];
  const listeners: ((query: ReceivedQuery) => void)[] = [];
  const pool: SurveyPool = {
    queryTimeoutMs: 0,
    members: () => names.map((name): Member => ({ name, id: '', address: '', tags: {}, status: 'alive', protocolVersion: 1 })),
    onQuery: (listener) => (listeners.push(listener), () => undefined),
    query: async (request, onResponse, options) => {
      requests.push(request);
      for (const from of request.nodes ?? names) {
        const answer = reply(from, request.nodes !== undefined);
        if (answer !== false) options?.onAck?.(from);
        if (typeof answer === 'string') onResponse?.({ from, payload: Buffer.from(answer) });
      }
      return [];
    },
  };
  return { pool, requests, listeners };
}

describe('a survey', () => {
  it('asks again after a loss, and tells earlier versions from members that it cannot reach', async () => {
    const { pool } = scriptedPool(['well', 'lossy', 'old', 'cut'], (name, isAgain) => {
      if (name === 'well' || (name === 'lossy' && isAgain)) return VITALS;
      return name === 'old';
    });
    const survey = await surveyPool(pool, new FakeClock());
    expect(survey).toMatchObject({ answers: [{ node: 'lossy' }, { node: 'well' }], earlier: ['old'], silent: ['cut'], unknown: [] });
  });

  it.each(['', '{', 'null', JSON.stringify({ ...READINGS, nowMs: 'late', heldMs: 0 })])('ignores the answer %j', async (text) => {
    expect((await surveyPool(scriptedPool(['odd'], () => text).pool, new FakeClock())).answers).toEqual([]);
  });

  it('makes a limited number of queries among thousands of members that do not answer', async () => {
    const names = Array.from({ length: 5000 }, (_, at) => `node-${at}`);
    const { pool, requests } = scriptedPool(names, () => false);
    const { silent, unknown } = await surveyPool(pool, new FakeClock());
    expect([requests.length, silent.length, unknown.length]).toEqual([17, MAX_ASKED_AGAIN, 5000 - MAX_ASKED_AGAIN]);
  });

  it('has the members of a large pool spread their answers, which does not falsify their clocks', async () => {
    const clock = new FakeClock();
    const names = Array.from({ length: 1000 }, (_, at) => `node-${at}`);
    const { pool, requests, listeners } = scriptedPool(names, () => VITALS);
    await surveyPool(pool, clock);
    answerSurveys(pool, async () => READINGS, { clock, random: seededRandom(1), logger: silentLogger });
    const answers: { nowMs: number; heldMs: number }[] = [];
    const respond = (payload: Uint8Array): void =>
      void answers.push(JSON.parse(Buffer.from(payload).toString()) as (typeof answers)[number]);
    const askedMs = clock.now();
    for (let count = 0; count < 100; count++) listeners[0]?.({ ...requests[0]!, from: 'node-0', respond });
    await clock.advance(500);
    expect(answers.length).toBeOneOf(Array.from({ length: 41 }, (_, at) => 30 + at));
    await clock.advance(500);
    expect(answers.map(({ nowMs, heldMs }) => nowMs - heldMs - askedMs <= 1)).toEqual(Array(100).fill(true));
  });
});

describe('a survey of the rules for production', () => {
  const KEY = `encrypt = "${Buffer.alloc(32).toString('base64')}"`;
  const BROKEN: unknown = expect.arrayContaining(['dev-mode']);

  it.each([
    ['names the broken rules in encrypted gossip', KEY, BROKEN],
    ['withholds them without a key', '', null],
    ['withholds them if plain queries are accepted', `${KEY} encrypt_verify_incoming = false`, null],
    ['withholds them if answers are sent plain', `${KEY} encrypt_verify_outgoing = false`, null],
  ])('%s, and always covers the asking agent', async (_title, hcl, brokenRules) => {
    const { pool, requests, listeners } = scriptedPool(['host1', 'old'], (name) => name === 'old' || '{"brokenRules":null}');
    const deps = { clock: new FakeClock(), random: seededRandom(1), logger: silentLogger };
    const agent = { config: () => loadTexts({ '/agent.hcl': hcl }), permissions: undefined, heldTokens: () => [] };
    const { survey } = startProductionSurveys(agent, pool, deps);
    expect(await survey()).toMatchObject({ answers: [{ node: 'host1', brokenRules: BROKEN }], earlier: ['old'] });
    const sent = await new Promise<Uint8Array>((respond) => listeners[0]?.({ ...requests[0]!, from: 'other', respond }));
    expect(JSON.parse(Buffer.from(sent).toString())).toEqual({ brokenRules, ...(brokenRules !== null && { hasCheckedTokens: true }) });
  });

  it('leaves a quarter of the 1,024 bytes of an answer for the header and the name of the node', () => {
    expect(JSON.stringify({ brokenRules: PRODUCTION_RULES.map(({ name }) => name), hasCheckedTokens: false }).length).toBeLessThan(768);
  });
});
