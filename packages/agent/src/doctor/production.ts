// Each agent applies the rules for production to its own settings. The query is not that of the vitals, whose datagram has no room left.
import { type Clock, shareCalls } from '@lictor/base';
import { PRODUCTION_RULES, type RuntimeConfig } from '@lictor/config/internal';
import { type ProductionSurvey, schema } from '@lictor/protocol/internal';
import type { CommonDeps } from '../deps.ts';
import { isGossipEncrypted } from '../gossip/keyrings.ts';
import { answerQueries, askMembers, type SurveyPool, type Surveys } from './query.ts';

const QUERY_NAME = 'lictor-production';

const isAnswer = schema.guard(schema.object({ brokenRules: schema.nullable(schema.list(schema.string())) }));

/** @param pool undefined for a development server without gossip, which has only itself to ask */
export function startProductionSurveys(
  config: () => RuntimeConfig,
  pool: SurveyPool | undefined,
  deps: CommonDeps,
): Surveys<ProductionSurvey> {
  const { nodeName, gossip } = config();
  const hasGossipKey = isGossipEncrypted(config());
  const findBroken = (): string[] => {
    const setup = { ...config(), hasGossipKey };
    return PRODUCTION_RULES.filter((rule) => rule.isBrokenByAgent?.(setup)).map(({ name }) => name);
  };
  const survey = shareCalls(async () => {
    const { answers, ...unanswered } = await askForRules(pool, deps.clock);
    return { ...unanswered, answers: [{ node: nodeName, brokenRules: findBroken() }, ...answers.filter(({ node }) => node !== nodeName)] };
  });
  if (pool === undefined) return { survey, stop: () => undefined };
  // Gossip knows no tokens, so an agent names its weaknesses only if no host without the key can ask for them or read them.
  const isPrivate = hasGossipKey && gossip.verifyIncoming && gossip.verifyOutgoing;
  return { survey, stop: answerQueries(pool, QUERY_NAME, async () => ({ brokenRules: isPrivate ? findBroken() : null }), deps) };
}

async function askForRules(pool: SurveyPool | undefined, clock: Clock): Promise<ProductionSurvey> {
  if (pool === undefined) return { answers: [], earlier: [], silent: [], unknown: [] };
  return askMembers(pool, QUERY_NAME, clock, (value, { name }) =>
    isAnswer(value) ? { node: name, brokenRules: value.brokenRules } : undefined,
  );
}
