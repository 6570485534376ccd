import type { CaRoots } from '@lictor/protocol/internal';
import { type HttpCall, httpCall, httpLoad } from '../load/http-load.ts';
import type { Goal, Row } from '../row.ts';
import { DevAgent } from '../targets/agent.ts';
import type { Scope } from '../targets/scope.ts';
import { registerInstances, TEN_INSTANCES } from './instances.ts';
import { getCall, putCall, putCalls, putKeys, WRITTEN_KEYS } from './keys.ts';

const MANY_KEYS = 50_000;
/** A prime, so that steps of this size reach every key in an order that is not that of the store. */
const STRIDE = 7919;
const READS_PER_WRITE = 9;

/** Measurements of common requests to a dev agent. */
export const httpRows: readonly Row[] = [
  rateRow('KV GET of one key', { ratio: 2, processorRatio: 3 }, async ({ port }) => {
    await putKeys(port, 1);
    return [getCall(0)];
  }),
  rateRow('KV GET over 50,000 keys', { ratio: 1.5 }, async ({ port }, scope) => {
    const keys = scope.sized(MANY_KEYS);
    await putKeys(port, keys);
    return Array.from({ length: keys }, (_, sequence) => getCall((sequence * STRIDE) % keys));
  }),
  rateRow('KV, nine reads to one write', { ratio: 1.5 }, async ({ port }) => {
    await putKeys(port, WRITTEN_KEYS);
    const readsAfter = (write: number): HttpCall[] =>
      Array.from({ length: READS_PER_WRITE }, (_, read) => getCall(((write * READS_PER_WRITE + read) * STRIDE) % WRITTEN_KEYS));
    return Array.from({ length: 2 * WRITTEN_KEYS }, (_, write) => [putCall(write), ...readsAfter(write)]).flat();
  }),
  rateRow('KV PUT on a dev agent', { ratio: 1.1 }, () => Promise.resolve(putCalls())),
  rateRow('connect authorize', { ratio: 1.8 }, async (agent) => [
    httpCall('POST', '/v1/agent/connect/authorize', 'true', { body: await authorizeBody(agent) }),
  ]),
  rateRow('connect leaf (cached)', { ratio: 2 }, async (agent) => {
    await agent.readCa('leaf/bench');
    return [httpCall('GET', '/v1/agent/connect/ca/leaf/bench', '/svc/bench')];
  }),
  rateRow('health of a service with 10 instances', { ratio: 4 }, async ({ port }) => {
    await registerInstances(port, TEN_INSTANCES);
    return [httpCall('GET', '/v1/health/service/svc-0?passing', 'check-9')];
  }),
];

export const furtherHttpRows: readonly Row[] = [
  rateRow('connect roots (cached)', { ratio: 1.5 }, async (agent) => {
    await agent.readCa('roots');
    return [httpCall('GET', '/v1/agent/connect/ca/roots', 'CERTIFICATE')];
  }),
];

/** A row of requests per second to one agent over 32 persistent connections. @param prepare Fills the agent and returns the calls */
export function rateRow(name: string, goal: Goal, prepare: (agent: DevAgent, scope: Scope) => Promise<readonly HttpCall[]>): Row {
  return {
    name,
    unit: 'req/s',
    better: 'more',
    goal,
    start: async (target, scope) => {
      const agent = await DevAgent.start(target, scope);
      return httpLoad(agent.port, await prepare(agent, scope), { callers: 32, program: agent });
    },
  };
}

export async function authorizeBody(agent: DevAgent): Promise<string> {
  const { TrustDomain } = await agent.readCa<CaRoots>('roots');
  return JSON.stringify({ Target: 'svc-0', ClientCertURI: `spiffe://${TrustDomain}/ns/default/dc/dc1/svc/web`, ClientCertSerial: '01' });
}
