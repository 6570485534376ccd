import { shareCalls } from '@lictor/base';
import type { Agent } from '@lictor/client-agent/internal';
import type { AgentSurvey } from '@lictor/protocol/internal';
import { answerSurveys, type SurveyDeps, type SurveyPool, surveyPool } from './survey.ts';
import { createVitalsReader, type VitalsDeps } from './vitals.ts';

/** This agent's part in the surveys of `lictor doctor`. */
export interface Surveys {
  /** Asks all agents of the datacenter. Calls that overlap share one survey, so an agent has at most one under way. */
  readonly survey: () => Promise<AgentSurvey>;
  readonly stop: () => void;
}

/** @param pool undefined for a development server without gossip, which has only itself to ask */
export function startSurveys(agent: Agent, pool: SurveyPool | undefined, deps: SurveyDeps & VitalsDeps): Surveys {
  const read = createVitalsReader(agent, deps);
  if (pool !== undefined) return { survey: shareCalls(() => surveyPool(pool, deps.clock)), stop: answerSurveys(pool, read, deps) };
  const survey = async (): Promise<AgentSurvey> => {
    const { nodeName: node, server: isServer } = agent.config();
    const vitals = { ...(await read()), nowMs: deps.clock.now(), heldMs: 0 };
    return { answers: [{ node, isServer, vitals, minOffsetMs: 0, maxOffsetMs: 0 }], earlier: [], silent: [], unknown: [] };
  };
  return { survey, stop: () => undefined };
}
