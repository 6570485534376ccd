import { MANAGEMENT_TOKEN } from '@lictor/test-kit';
import { type HttpCall, httpCall, httpLoad } from '../load/http-load.ts';
import type { Load, Sample } from '../load/sample.ts';
import { sendAll } from '../load/send-all.ts';
import { inTurns } from '../measure-row.ts';
import type { Row } from '../row.ts';
import { DevAgent } from '../targets/agent.ts';
import type { Scope } from '../targets/scope.ts';
import type { Target } from '../targets/target.ts';
import { costRow, shareMeasurement } from './define.ts';
import { authorizeBody } from './http.ts';
import { registerInstances, TEN_INSTANCES } from './instances.ts';
import { getCall, VALUE } from './keys.ts';

const WARM_UP_MS = 2000;
const TURNS = 32;
const TURN_MS = 250;
const TOKENS = 10_000;
const POLICIES = 1000;
const RULES_EACH = 50;
/** The least permissions that the measured requests need. A management token is not used, because it could skip the rule evaluation. */
const NEEDED_RULES = [
  'key_prefix "bench/" { policy = "read" }',
  'service "svc-0" { policy = "write" }',
  'node_prefix "node-" { policy = "read" }',
];

/** Prepares an agent and returns the request to measure. */
type Prepare = (agent: DevAgent, token: string) => Promise<HttpCall>;

/** Measurements of what ACLs add to a request's cost, and of whether that depends on the number of tokens. */
export const aclRows: readonly Row[] = [
  ...overheadRows('KV GET', 1.3, async (agent, token) => {
    await putKey(agent);
    return getCall(0, '', token);
  }),
  ...overheadRows('health', 1.5, async (agent, token) => {
    await registerInstances(agent.port, TEN_INSTANCES, MANAGEMENT_TOKEN);
    return httpCall('GET', '/v1/health/service/svc-0?passing', 'check-9', { token });
  }),
  ...overheadRows('authorize', 1.5, async (agent, token) =>
    httpCall('POST', '/v1/agent/connect/authorize', 'Authorized', { body: await authorizeBody(agent), token }),
  ),
  ...manyTokenRows(),
];

/** Compares an agent without ACLs and one with them. Both get identical requests, so that both pay for parsing the token header. */
function overheadRows(name: string, ratio: number, prepare: Prepare): Row[] {
  const read = shareMeasurement(async (target, scope) => {
    const open = await DevAgent.start(target, scope);
    const guarded = await startWithTokens(target, scope, 1, 1);
    return compare(scope, loadOf(open, [await prepare(open, secretOf(0))]), loadOf(guarded, [await prepare(guarded, secretOf(0))]));
  });
  const rate = { unit: 'req/s', better: 'more', goal: { ratio } } as const;
  return [
    { ...rate, name: `ACLs off: ${name}`, measure: read(([off]) => off) },
    { ...rate, name: `ACLs on: ${name}`, measure: read(([, on]) => on) },
    costRow(`ACLs on against off: processor time of ${name}`, '%', { atMost: 103 }, read(relativeCost)),
  ];
}

function manyTokenRows(): Row[] {
  const read = shareMeasurement(async (target, scope) => {
    const tokens = scope.sized(TOKENS);
    const agent = await startWithTokens(target, scope, scope.sized(POLICIES), tokens);
    await putKey(agent);
    const callOf = (token: number): HttpCall => getCall(0, '', secretOf(token));
    await sendAll(agent.port, tokens, callOf);
    const calls = Array.from({ length: tokens }, (_, token) => callOf(token));
    const [one, all] = await compare(scope, loadOf(agent, calls.slice(0, 1)), loadOf(agent, calls));
    return { one, all, rssMib: agent.rssMib() };
  });
  const name = 'ACLs with 10,000 tokens';
  const goal = { ratio: 1 };
  return [
    { name: `${name}: KV GET with one of them`, unit: 'req/s', better: 'more', goal, measure: read(({ one }) => one) },
    { name: `${name}: KV GET with each in turn`, unit: 'req/s', better: 'more', goal, measure: read(({ all }) => all) },
    { name: `${name}: memory after all were used`, unit: 'MiB', better: 'less', goal, measure: read(({ rssMib }) => rssMib) },
  ];
}

/** Starts an agent with default deny. Its tokens have up to two policies each, and no two tokens have the same ones. */
async function startWithTokens(target: Target, scope: Scope, policies: number, tokens: number): Promise<DevAgent> {
  const tokenOf = (token: number): object => ({
    SecretID: secretOf(token),
    Policies: [token, token + Math.floor(token / policies)].map((policy) => ({ Name: `policy-${policy % policies}` })),
  });
  const agent = await DevAgent.start(target, scope, { hasAcls: true });
  await putAll(agent, '/v1/acl/policy', policies, policyOf);
  await putAll(agent, '/v1/acl/token', tokens, tokenOf);
  return agent;
}

function policyOf(policy: number): object {
  const blocks = ['key_prefix', 'key', 'service', 'service_prefix', 'node'];
  const others = Array.from(
    { length: RULES_EACH - NEEDED_RULES.length },
    (_, rule) => `${blocks[rule % blocks.length]} "team-${policy}-${rule}" { policy = "write" }`,
  );
  return { Name: `policy-${policy}`, Rules: [...NEEDED_RULES, ...others].join('\n') };
}

function secretOf(token: number): string {
  return `${token.toString(16).padStart(8, '0')}-1111-4111-8111-111111111111`;
}

function putAll({ port }: DevAgent, path: string, count: number, bodyOf: (sequence: number) => object): Promise<void> {
  return sendAll(port, count, (sequence) =>
    httpCall('PUT', path, 'ID', { body: JSON.stringify(bodyOf(sequence)), token: MANAGEMENT_TOKEN }),
  );
}

async function putKey(agent: DevAgent): Promise<void> {
  await agent.api('PUT', '/v1/kv/bench/0', VALUE);
}

function loadOf(agent: DevAgent, calls: readonly HttpCall[]): Load {
  return httpLoad(agent.port, calls, { callers: 32, program: agent });
}

/** Measures two loads in many short turns. It returns means, because the system counts processor time too coarsely for one turn. */
async function compare(scope: Scope, first: Load, second: Load): Promise<[Sample, Sample]> {
  for (const load of [first, second]) await load(scope.timed(WARM_UP_MS));
  const [ofFirst = [], ofSecond = []] = await inTurns([first, second], TURNS, (load) => load(scope.timed(TURN_MS)));
  return [meanOf(ofFirst), meanOf(ofSecond)];
}

function meanOf(samples: readonly Sample[]): Sample {
  const mean = (key: keyof Sample): number => samples.reduce((sum, sample) => sum + (sample[key] ?? Number.NaN), 0) / samples.length;
  return { value: mean('value'), p99Ms: mean('p99Ms'), processorUs: mean('processorUs') };
}

function relativeCost([off, on]: readonly [Sample, Sample]): number {
  return ((on.processorUs ?? Number.NaN) / (off.processorUs ?? Number.NaN)) * 100;
}
