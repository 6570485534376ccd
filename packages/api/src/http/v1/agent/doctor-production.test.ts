import { describe, expect, it } from 'vitest';
import { accessSetupOf, checkProduction, type ProductionFacts } from './doctor-production.ts';

const surveyOf = (
  brokenRules: readonly string[] | null,
  earlier: readonly string[] = [],
  tokens: object = { hasCheckedTokens: true },
): Pick<ProductionFacts, 'survey'> => ({
  survey: { value: { answers: [{ node: 'a', brokenRules, ...tokens }], earlier, silent: [], unknown: [] } },
});
const SOUND: ProductionFacts = {
  ...surveyOf([]),
  members: { value: [] },
  access: { value: accessSetupOf([], null) },
  cluster: { value: { voters: 3, MinQuorum: 3, CleanupDeadServers: true } },
};

describe('the check for production', () => {
  it('counts the voters of the running cluster', () => {
    const cluster = { value: { voters: 1, MinQuorum: 0, CleanupDeadServers: true } };
    expect(checkProduction(SOUND, []).Status).toBe('passed');
    expect(checkProduction({ ...SOUND, cluster }, []).Findings).toMatchObject([{ Subject: 'servers' }]);
  });

  it.each<[string, Partial<ProductionFacts>]>([
    ['an earlier version', surveyOf([], ['old'])],
    ['lack some rules', surveyOf([], [], {})],
    ['not resolved the tokens', surveyOf([], [], { hasCheckedTokens: false })],
    ['lacks intention:read', { access: { missing: 'the token lacks intention:read' } }],
    ['a later version', surveyOf(['later-rule'])],
    ['not fully encrypted', surveyOf(null)],
    ['failed agents', { members: { value: [{ name: 'b', address: '', isServer: false, status: 'failed' }] } }],
    ['no server answers', { cluster: { missing: 'no server answers' } }],
  ])('is incomplete and says "%s"', (reason, facts) => {
    expect(checkProduction({ ...SOUND, ...facts }, [])).toMatchObject({
      Status: 'incomplete',
      Unchecked: [expect.stringContaining(reason)],
    });
  });
});
