import type { HealthCheck, NodeService } from '@lictor/protocol/internal';
import type { AgentPair } from '../agents.ts';
import { encodeTarget, exchange, type HttpAnswer } from '../replay/exchange.ts';
import { requestBody } from '../replay/recorded.ts';
import { Bindings } from './bindings.ts';
import { type AgentAnswer, compareAnswers } from './compare.ts';
import { isSettledByRecording } from './recorded-steps.ts';
import type { Difference, Step } from './step.ts';

export interface StepResult {
  readonly position: number;
  readonly step: Step;
  readonly differences: readonly Difference[];
}

/** How long to wait for both catalogs to be in sync. */
const SETTLE_MS = 200;
/** On a busy machine a single poll can use up that time. */
const MIN_POLLS = 5;
const POLL_MS = 10;
/** Status 0 stands for a closed connection, which a panic in a handler causes. */
const NO_ANSWER: HttpAnswer = { status: 0, headers: {}, body: Buffer.from('no answer') };

/** Sends the steps in order to both agents and returns how their responses differ. */
export async function runDifferential(pair: AgentPair, steps: readonly Step[]): Promise<StepResult[]> {
  const [ourBindings, theirBindings] = [new Bindings(), new Bindings()];
  const results: StepResult[] = [];
  for (const [position, step] of steps.entries()) {
    if (step.settled === true) await Promise.all([settle(pair.ours.baseUrl), settle(pair.theirs.baseUrl)]);
    const [ours, theirs] = await Promise.all([send(step, pair.ours.baseUrl, ourBindings), send(step, pair.theirs.baseUrl, theirBindings)]);
    const differences = compareAnswers(step, ours, theirs).filter((each) => !isSettledByRecording(step, each, ours.answer, theirs.answer));
    results.push({ position, step, differences });
  }
  return results;
}

async function send(step: Step, baseUrl: string, bindings: Bindings): Promise<AgentAnswer> {
  const path = encodeTarget(bindings.substitute(step.path));
  const text = requestBody(step.body);
  const body = text === undefined ? undefined : bindings.substitute(text);
  // The length is sent, as client libraries do, because Consul 1.8.7 ignores some chunked bodies.
  const headers = body === undefined ? { ...step.headers } : { 'content-length': String(Buffer.byteLength(body)), ...step.headers };
  const answer = await exchange(baseUrl, step.method, path, headers, body).catch(() => NO_ANSWER);
  bindings.learn(step, answer);
  return { answer, bindings };
}

/** Waits until the catalog contains the agent's services and checks. The output of checks is not compared, because it is synchronised minutes later. */
async function settle(baseUrl: string): Promise<void> {
  const deadlineMs = performance.now() + SETTLE_MS;
  for (let polls = 0; polls < MIN_POLLS || performance.now() < deadlineMs; polls++) {
    if (await isSettled(baseUrl)) return;
    await new Promise((wake) => setTimeout(wake, POLL_MS));
  }
}

async function isSettled(baseUrl: string): Promise<boolean> {
  const [services, checks, node, health] = await Promise.all([
    getJson<Record<string, NodeService>>(baseUrl, '/v1/agent/services'),
    getJson<Record<string, HealthCheck>>(baseUrl, '/v1/agent/checks'),
    getJson<{ readonly Services: Record<string, NodeService> }>(baseUrl, '/v1/catalog/node/obs'),
    getJson<HealthCheck[]>(baseUrl, '/v1/health/node/obs'),
  ]);
  const known = Object.values(node.Services).filter((service) => service.ID !== 'consul');
  const local = Object.values(checks);
  // The status of checks that run may change between two reads.
  const reported = health.filter((check) => check.CheckID !== 'serfHealth');
  return (
    sameMembers(Object.values(services).map(keyOfService), known.map(keyOfService)) &&
    sameMembers(local.map(keyOfCheck), reported.map(keyOfCheck))
  );
}

function keyOfService({ ID, Port, Tags, Meta }: NodeService): string {
  return JSON.stringify([ID, Port ?? 0, Tags ?? [], Object.entries(Meta ?? {}).toSorted(([a], [b]) => (a < b ? -1 : 1))]);
}

function keyOfCheck({ CheckID, Status }: HealthCheck): string {
  return `${CheckID} ${Status}`;
}

function sameMembers(a: readonly string[], b: readonly string[]): boolean {
  return a.toSorted().join('\n') === b.toSorted().join('\n');
}

async function getJson<T>(baseUrl: string, path: string): Promise<T> {
  const { body } = await exchange(baseUrl, 'GET', path);
  return JSON.parse(body.toString()) as T;
}
