// Agents ask each other about themselves by a gossip query, which needs neither a leader nor a way to their HTTP ports.
import { type Clock, maybeParseJson, messageOf, sleep } from '@lictor/base';
import type { GossipPool, QueryResponse } from '@lictor/gossip';
import type { AgentSurvey, Member } from '@lictor/protocol/internal';
import type { CommonDeps } from '../deps.ts';

/** This agent's part in the surveys of `lictor doctor`. */
export interface Surveys<Survey> {
  /** Asks all agents of the datacenter. Calls that overlap share one survey, so an agent has at most one under way. */
  readonly survey: () => Promise<Survey>;
  readonly stop: () => void;
}

export type SurveyPool = Pick<GossipPool, 'members' | 'query' | 'onQuery' | 'queryTimeoutMs'>;

const MIN_TIMEOUT_MS = 2000;
/** The members of a larger pool spread their answers over a millisecond for each member, so that the asking agent's socket loses none. */
const SPREAD_FROM_MEMBERS = 100;
const MAX_SPREAD_MS = 10_000;
/** The most members that are asked a second time. Each query names four, because names of 128 bytes must fit into its 1,024. */
export const MAX_ASKED_AGAIN = 64;
const NAMES_PER_QUERY = 4;

/**
 * Answers the queries of one name from all members, this one included.
 * @param read gets the monotonic time at which the query arrived and its question, and returns the answer, which is sent as JSON
 * @returns the function that ends it
 */
export function answerQueries(
  pool: SurveyPool,
  queryName: string,
  read: (receivedMs: number, question: string) => Promise<object>,
  { clock, random, logger }: CommonDeps,
): () => void {
  const stopped = new AbortController();
  const answer = async (payload: Uint8Array): Promise<Uint8Array> => {
    const receivedMs = clock.monotonic();
    const spreadMs = payload.length < 2 ? 0 : Math.min(MAX_SPREAD_MS, Buffer.from(payload).readUint16BE());
    if (spreadMs > 0) await sleep(clock, random.float() * spreadMs, AbortSignal.any([stopped.signal]));
    return Buffer.from(JSON.stringify(await read(receivedMs, Buffer.from(payload).subarray(2).toString())));
  };
  const unsubscribe = pool.onQuery((query) => {
    if (query.name !== queryName) return;
    answer(query.payload)
      .then((bytes) => query.respond(bytes))
      .catch((error: unknown) => logger.debug('a survey was not answered', { from: query.from, error: messageOf(error) }));
  });
  return () => {
    unsubscribe();
    stopped.abort();
  };
}

/**
 * Asks all living members. Datagrams get lost, so those that do not answer are asked again by name. That query also asks for
 * an acknowledgement, which every version sends, and which so tells an earlier version from a broken link.
 * @param parse gets a member's JSON and the time at which it was asked, and returns undefined for a malformed answer
 * @throws GossipError when the pool has stopped
 */
export async function askMembers<Answer extends { readonly node: string }>(
  pool: SurveyPool,
  queryName: string,
  clock: Clock,
  parse: (value: unknown, member: Member, sentMs: number) => Answer | undefined,
  question = '',
): Promise<AgentSurvey<Answer>> {
  const listAlive = () => new Map(pool.members().flatMap((member) => (member.status === 'alive' ? [[member.name, member]] : [])));
  const members = listAlive();
  const answers = new Map<string, Answer>();
  const acknowledged = new Set<string>();
  const ask = async (nodes: readonly string[] | undefined, spreadMs: number): Promise<void> => {
    const sentMs = clock.now();
    const onResponse = ({ from, payload }: QueryResponse): void => {
      const member = members.get(from);
      const answer = member && parse(maybeParseJson(Buffer.from(payload).toString()), member, sentMs);
      if (answer !== undefined) answers.set(from, answer);
    };
    const payload = Buffer.concat([Buffer.alloc(2), Buffer.from(question)]);
    payload.writeUint16BE(spreadMs);
    const request = { name: queryName, payload, timeoutMs: Math.max(MIN_TIMEOUT_MS, pool.queryTimeoutMs) + spreadMs };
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
