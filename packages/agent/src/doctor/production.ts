// Each agent applies the rules for production to its own settings. The query is not that of the vitals, whose datagram has no room left.
import { type Clock, shareCalls } from '@lictor/base';
import type { Agent } from '@lictor/client-agent/internal';
import { PRODUCTION_RULES } from '@lictor/config/internal';
import { type ProductionSurvey, schema } from '@lictor/protocol/internal';
import type { CommonDeps } from '../deps.ts';
import { isGossipEncrypted } from '../gossip/keyrings.ts';
import { resolveOwnTokens, type TokenHolder } from './own-tokens.ts';
import { answerQueries, askMembers, type SurveyPool, type Surveys } from './query.ts';

const QUERY_NAME = 'lictor-production';

const isAnswer = schema.guard(
  schema.object({ brokenRules: schema.nullable(schema.list(schema.string())), hasCheckedTokens: schema.optional(schema.boolean()) }),
);

/** @param pool undefined for a development server without gossip, which has only itself to ask */
export function startProductionSurveys(
  agent: TokenHolder & Pick<Agent, 'config'>,
  pool: SurveyPool | undefined,
  deps: CommonDeps,
): Surveys<ProductionSurvey> {
  const { nodeName, gossip } = agent.config();
  const hasGossipKey = isGossipEncrypted(agent.config());
  const examine = shareCalls(async () => {
    const { hasCheckedTokens, ...tokens } = await examineTokens(agent, deps.clock);
    const setup = { ...agent.config(), hasGossipKey };
    const broken = PRODUCTION_RULES.filter((rule) => rule.isBrokenByAgent?.(setup) || rule.isBrokenByTokens?.(tokens));
    return { brokenRules: broken.map(({ name }) => name), hasCheckedTokens };
  });
  const survey = shareCalls(async () => {
    const { answers, ...unanswered } = await askForRules(pool, deps.clock);
    return { ...unanswered, answers: [{ node: nodeName, ...(await examine()) }, ...answers.filter(({ node }) => node !== nodeName)] };
  });
  if (pool === undefined) return { survey, stop: () => undefined };
  // Gossip knows no tokens, so an agent names its weaknesses only if no host without the key can ask for them or read them.
  const isPrivate = hasGossipKey && gossip.verifyIncoming && gossip.verifyOutgoing;
  return { survey, stop: answerQueries(pool, QUERY_NAME, async () => (isPrivate ? examine() : { brokenRules: null }), deps) };
}

async function examineTokens(agent: TokenHolder, clock: Clock) {
  // The replication token is left out, because replicating tokens requires acl:write.
  const held = (await resolveOwnTokens(agent, clock)).filter(({ kind }) => kind !== 'replication');
  const resolved = held.map(({ resolution }) => resolution).filter((resolution) => typeof resolution !== 'string');
  const limited = resolved.filter((authorizer) => !authorizer.allows('acl', '', 'write'));
  return {
    hasCheckedTokens: held.every(({ resolution }) => resolution !== 'unresolved'),
    hasDefaultToken: held.some(({ kind }) => kind === 'default'),
    hasManagementToken: limited.length < resolved.length,
    hasBroadToken: limited.some(
      (authorizer) => authorizer.allowsPrefix('node', '', 'write') || authorizer.allowsPrefix('service', '', 'write'),
    ),
  };
}

async function askForRules(pool: SurveyPool | undefined, clock: Clock): Promise<ProductionSurvey> {
  if (pool === undefined) return { answers: [], earlier: [], silent: [], unknown: [] };
  return askMembers(pool, QUERY_NAME, clock, (value, { name }) =>
    isAnswer(value) ? { node: name, brokenRules: value.brokenRules, hasCheckedTokens: value.hasCheckedTokens } : undefined,
  );
}
