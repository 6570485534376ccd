// Agents ask each other for their vitals by a gossip query, which needs neither a leader nor a way to their HTTP ports.
import { type Clock, maybeParseJson, messageOf, shareCalls, sleep } from '@lictor/base';
import type { Agent } from '@lictor/client-agent/internal';
import type { GossipPool, QueryResponse } from '@lictor/gossip';
import { type AgentSurvey, type AgentVitals, agentVitals, isServerMember, schema, type SurveyAnswer } from '@lictor/protocol/internal';
import type { CommonDeps } from '../deps.ts';
import { createVitalsReader, type Readings, type VitalsDeps } from './vitals.ts';

/** This agent's part in the surveys of `lictor doctor`. */
interface Surveys {
  /** Asks all agents of the datacenter. Calls that overlap share one survey, so an agent has at most one under way. */
  readonly survey: () => Promise<AgentSurvey>;
  readonly stop: () => void;
}

export type SurveyPool = Pick<GossipPool, 'members' | 'query' | 'onQuery' | 'queryTimeoutMs'>;

const QUERY_NAME = 'lictor-vitals';
const MIN_TIMEOUT_MS = 2000;
/** The members of a larger pool spread their answers over a millisecond for each member, so that the asking agent's socket loses none. */
const SPREAD_FROM_MEMBERS = 100;
const MAX_SPREAD_MS = 10_000;
/** The most members that are asked a second time. Each query names four, because names of 128 bytes must fit into its 1,024. */
export const MAX_ASKED_AGAIN = 64;
const NAMES_PER_QUERY = 4;

const isVitals = schema.guard(agentVitals);

/** @param pool undefined for a development server without gossip, which has only itself to ask */
export function startSurveys(agent: Agent, pool: SurveyPool | undefined, deps: CommonDeps & VitalsDeps): Surveys {
  const read = createVitalsReader(agent, deps);
  if (pool !== undefined) return { survey: shareCalls(() => surveyPool(pool, deps.clock)), stop: answerSurveys(pool, read, deps) };
  const survey = async (): Promise<AgentSurvey> => {
    const { nodeName: node, server: isServer } = agent.config();
    const vitals = { ...(await read()), nowMs: deps.clock.now(), heldMs: 0 };
    return { answers: [{ node, isServer, vitals, minOffsetMs: 0, maxOffsetMs: 0 }], earlier: [], silent: [], unknown: [] };
  };
  return { survey, stop: () => undefined };
}

/** Answers the surveys of all members, this one included. @returns the function that ends it */
export function answerSurveys(pool: SurveyPool, read: () => Promise<Readings>, { clock, random, logger }: CommonDeps): () => void {
  const stopped = new AbortController();
  const answer = async (payload: Uint8Array): Promise<Uint8Array> => {
    const receivedMs = clock.monotonic();
    const spreadMs = payload.length < 2 ? 0 : Math.min(MAX_SPREAD_MS, Buffer.from(payload).readUint16BE());
    if (spreadMs > 0) await sleep(clock, random.float() * spreadMs, AbortSignal.any([stopped.signal]));
    const readings = await read();
    const vitals: AgentVitals = { ...readings, nowMs: Math.round(clock.now()), heldMs: Math.floor(clock.monotonic() - receivedMs) };
    return Buffer.from(JSON.stringify(vitals));
  };
  const unsubscribe = pool.onQuery((query) => {
    if (query.name !== QUERY_NAME) return;
    answer(query.payload)
      .then((vitals) => query.respond(vitals))
      .catch((error: unknown) => logger.debug('a survey was not answered', { from: query.from, error: messageOf(error) }));
  });
  return () => {
    unsubscribe();
    stopped.abort();
  };
}

/**
 * Asks all living members for their vitals. Datagrams get lost, so those that do not answer are asked again by name. That query also asks for
 * an acknowledgement, which every version sends, and which so tells an earlier version from a broken link.
 * @throws GossipError when the pool has stopped
 */
export async function surveyPool(pool: SurveyPool, clock: Clock): Promise<AgentSurvey> {
  const listAlive = () => new Map(pool.members().flatMap((member) => (member.status === 'alive' ? [[member.name, member]] : [])));
  const members = listAlive();
  const answers = new Map<string, SurveyAnswer>();
  const acknowledged = new Set<string>();
  const ask = async (nodes: readonly string[] | undefined, spreadMs: number): Promise<void> => {
    const sentMs = clock.now();
    const onResponse = ({ from, payload }: QueryResponse): void => {
      const [member, vitals] = [members.get(from), parseVitals(payload)];
      if (member === undefined || vitals === undefined) return;
      const [minOffsetMs, maxOffsetMs] = [vitals.nowMs - clock.now(), vitals.nowMs - vitals.heldMs - sentMs];
      answers.set(from, { node: from, isServer: isServerMember(member), vitals, minOffsetMs, maxOffsetMs });
    };
    const payload = Buffer.alloc(2);
    payload.writeUint16BE(spreadMs);
    const request = { name: QUERY_NAME, payload, timeoutMs: Math.max(MIN_TIMEOUT_MS, pool.queryTimeoutMs) + spreadMs };
    if (nodes === undefined) await pool.query(request, onResponse, { enough: members.size });
    else await pool.query({ ...request, nodes }, onResponse, { enough: nodes.length, onAck: (from) => acknowledged.add(from) });
  };
  // A member that has failed or left meanwhile has its own status, and owes no answer.
  const listUnanswered = (): string[] => [...listAlive().keys()].filter((name) => members.has(name) && !answers.has(name)).sort();

  await ask(undefined, members.size < SPREAD_FROM_MEMBERS ? 0 : Math.min(MAX_SPREAD_MS, members.size));
  const again = listUnanswered().slice(0, MAX_ASKED_AGAIN);
  const groups = Map.groupBy(again, (_name, at) => Math.floor(at / NAMES_PER_QUERY));
  await Promise.all(Array.from(groups.values(), (names) => ask(names, 0)));

  const unanswered = Object.groupBy(listUnanswered(), (name) =>
    acknowledged.has(name) ? 'earlier' : again.includes(name) ? 'silent' : 'unknown',
  );
  const sorted = [...answers.values()].sort((one, other) => (one.node < other.node ? -1 : 1));
  return { answers: sorted, earlier: [], silent: [], unknown: [], ...unanswered };
}

function parseVitals(payload: Uint8Array): AgentVitals | undefined {
  const vitals = maybeParseJson(Buffer.from(payload).toString());
  return isVitals(vitals) ? vitals : undefined;
}
