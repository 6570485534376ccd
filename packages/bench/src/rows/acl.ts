import { requestBytes } from '../load/http-load.ts';
import { compareRates, type Rate, type RateOptions } from '../load/rate.ts';
import { sendAll } from '../load/send-all.ts';
import type { Row } from '../row.ts';
import { type DevAgent, MANAGEMENT_TOKEN, type Target } from '../targets/target.ts';
import { withAgent } from './agent.ts';
import { authorizeBody, registerInstances } from './http.ts';
import { shareMeasurement } from './shared-measurement.ts';

const LOAD = { host: '127.0.0.1', connections: 32, warmUpMs: 2000, durationMs: 8000 };
const TOKENS = 10_000;
const POLICIES = 1000;
const RULES_EACH = 50;
const KEY_PATH = '/v1/kv/bench/key';
/** The least permissions that the measured requests need. A management token is not used, because it could skip the rule evaluation. */
const NEEDED_RULES = [
  'key_prefix "bench/" { policy = "read" }',
  'service "bench" { policy = "write" }',
  'node_prefix "node-" { policy = "read" }',
];

/** Prepares an agent and returns the request to measure. */
type Prepare = (agent: DevAgent, token: string) => Promise<Buffer>;

/** Measurements of what ACLs add to a request's cost, and of whether that depends on the number of tokens. */
export const aclRows: readonly Row[] = [
  ...costRows('KV GET', 1.3, async (agent, token) => {
    await putKey(agent);
    return requestBytes('GET', KEY_PATH, '', token);
  }),
  ...costRows('health', 1.5, async (agent, token) => {
    await registerInstances(10)(agent);
    return requestBytes('GET', '/v1/health/service/bench?passing', '', token);
  }),
  ...costRows('authorize', 1.5, async (agent, token) =>
    requestBytes('POST', '/v1/agent/connect/authorize', await authorizeBody(agent), token),
  ),
  ...manyTokenRows(),
];

/** Compares an agent without ACLs and one with them. Both get identical requests, so that both pay for parsing the token header. */
function costRows(name: string, ratio: number, prepare: Prepare): Row[] {
  const read = shareMeasurement((target) =>
    withAgent(target, (open) =>
      withTokens(target, { policies: 1, tokens: 1 }, async (guarded) =>
        compareRates(loadOf(open, [await prepare(open, secretOf(0))]), loadOf(guarded, [await prepare(guarded, secretOf(0))])),
      ),
    ),
  );
  const rate = { unit: 'req/s', better: 'more', goal: { ratio } } as const;
  return [
    { ...rate, name: `ACLs off: ${name}`, measure: read(([off]) => off) },
    { ...rate, name: `ACLs on: ${name}`, measure: read(([, on]) => on) },
    {
      name: `ACLs on against off: processor time of ${name}`,
      unit: '%',
      better: 'less',
      goal: { atMost: 103 },
      measure: read(relativeCost),
    },
  ];
}

function manyTokenRows(): Row[] {
  const read = shareMeasurement((target) =>
    withTokens(target, { policies: POLICIES, tokens: TOKENS }, async (agent) => {
      await putKey(agent);
      const requests = Array.from({ length: TOKENS }, (_, token) => requestBytes('GET', KEY_PATH, '', secretOf(token)));
      await sendAll(loadOf(agent, requests), TOKENS);
      const [one, all] = await compareRates(loadOf(agent, requests.slice(0, 1)), loadOf(agent, requests));
      return { one, all, rssMib: agent.rssMib() };
    }),
  );
  const name = 'ACLs with 10,000 tokens';
  const goal = { ratio: 1 };
  return [
    { name: `${name}: KV GET with one of them`, unit: 'req/s', better: 'more', goal, measure: read(({ one }) => one) },
    { name: `${name}: KV GET with each in turn`, unit: 'req/s', better: 'more', goal, measure: read(({ all }) => all) },
    { name: `${name}: memory after all were used`, unit: 'MiB', better: 'less', goal, measure: read(({ rssMib }) => rssMib) },
  ];
}

/** Measures an agent with default deny. Its tokens have up to two policies each, and no two tokens have the same ones. */
function withTokens<T>(
  target: Target,
  { policies, tokens }: { policies: number; tokens: number },
  measure: (agent: DevAgent) => Promise<T>,
): Promise<T> {
  const tokenOf = (token: number): object => ({
    SecretID: secretOf(token),
    Policies: [token, token + Math.floor(token / policies)].map((policy) => ({ Name: `policy-${policy % policies}` })),
  });
  const fillAndMeasure = async (agent: DevAgent): Promise<T> => {
    await putAll(agent, '/v1/acl/policy', policies, policyOf);
    await putAll(agent, '/v1/acl/token', tokens, tokenOf);
    return measure(agent);
  };
  return withAgent(target, fillAndMeasure, { hasAcls: true });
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
  const request = (sequence: number): Buffer => requestBytes('PUT', path, JSON.stringify(bodyOf(sequence)), MANAGEMENT_TOKEN);
  return sendAll({ ...LOAD, port, request }, count);
}

async function putKey(agent: DevAgent): Promise<void> {
  await agent.api('PUT', KEY_PATH, 'x'.repeat(100));
}

/** Sends the requests in turn. Each load continues where the last one ended, so that short loads reach all of them. */
function loadOf(agent: DevAgent, requests: readonly Buffer[]): RateOptions {
  let next = 0;
  return { ...LOAD, port: agent.port, request: () => requests[next++ % requests.length] as Buffer, processorMs: () => agent.processorMs() };
}

function relativeCost([off, on]: readonly [Rate, Rate]): number {
  return (on.processorUs / off.processorUs) * 100;
}
