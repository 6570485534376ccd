import { type Clock, shareCalls } from '@lictor/base';
import type { Agent } from '@lictor/client-agent/internal';
import { type AgentSurvey, type AgentVitals, agentVitals, isServerMember, schema } from '@lictor/protocol/internal';
import type { CommonDeps } from '../deps.ts';
import { findUnknownTokens } from './own-tokens.ts';
import { answerQueries, askMembers, type SurveyPool, type Surveys } from './query.ts';
import { createVitalsReader, type Readings, type VitalsDeps } from './vitals.ts';

const QUERY_NAME = 'lictor-vitals';

const isVitals = schema.guard(agentVitals);

/** @param pool undefined for a development server without gossip, which has only itself to ask */
export function startSurveys(agent: Agent, pool: SurveyPool | undefined, deps: CommonDeps & VitalsDeps): Surveys<AgentSurvey> {
  const read = createVitalsReader(agent, deps);
  const surveySelf = async (): Promise<AgentSurvey> => {
    const { nodeName: node, server: isServer } = agent.config();
    const vitals = { ...(await read()), nowMs: deps.clock.now(), heldMs: 0 };
    return { answers: [{ node, isServer, vitals, minOffsetMs: 0, maxOffsetMs: 0 }], earlier: [], silent: [], unknown: [] };
  };
  const survey = shareCalls(async (): Promise<AgentSurvey> => {
    const found = await (pool === undefined ? surveySelf() : surveyPool(pool, deps.clock));
    const details = { refusals: agent.lastSync()?.refusals, unknownTokenHolders: await findUnknownTokens(agent, deps.clock) };
    return { ...found, answers: found.answers.map((each) => (each.node === agent.config().nodeName ? { ...each, ...details } : each)) };
  });
  return { survey, stop: pool === undefined ? () => undefined : answerSurveys(pool, read, deps) };
}

/** Answers the surveys of all members, this one included. @returns the function that ends it */
export function answerSurveys(pool: SurveyPool, read: () => Promise<Readings>, deps: CommonDeps): () => void {
  const { clock } = deps;
  const readVitals = async (receivedMs: number): Promise<AgentVitals> => {
    const readings = await read();
    return { ...readings, nowMs: Math.round(clock.now()), heldMs: Math.floor(clock.monotonic() - receivedMs) };
  };
  return answerQueries(pool, QUERY_NAME, readVitals, deps);
}

/** Asks all living members for their vitals. @throws GossipError when the pool has stopped */
export function surveyPool(pool: SurveyPool, clock: Clock): Promise<AgentSurvey> {
  return askMembers(pool, QUERY_NAME, clock, (vitals, member, sentMs) => {
    if (!isVitals(vitals)) return undefined;
    const [minOffsetMs, maxOffsetMs] = [vitals.nowMs - clock.now(), vitals.nowMs - vitals.heldMs - sentMs];
    return { node: member.name, isServer: isServerMember(member), vitals, minOffsetMs, maxOffsetMs };
  });
}
