import { MANAGEMENT_TOKEN } from '@lictor/test-kit';
import type { RunningAgent } from '../agents.ts';
import { exchange } from '../replay/exchange.ts';
import { ACL_KEYS, ACL_NAMES, ACL_QUESTIONS } from './generate/acl.ts';

const DESTINATIONS = [...ACL_NAMES, '*'];
const PREFIXES = ['', 'a', 'a/', 'a/b', 'b'];
/**
 * The reads that are compared. /v1/catalog/services is left out, because it needs node:read in Consul 1.21 and in Lictor, but not in 1.8.7.
 */
const READS = [
  ...PREFIXES.flatMap((prefix) => ['recurse', 'keys', 'keys&separator=/'].map((form) => `/v1/kv/${prefix}?${form}`)),
  ...ACL_KEYS.map((key) => `/v1/kv/${key}`),
  ...['catalog/nodes', 'health/state/any', 'session/list', 'connect/intentions', 'query'].map((list) => `/v1/${list}`),
  ...ACL_NAMES.flatMap((name) => [`/v1/catalog/node/${name}`, `/v1/catalog/service/${name}`, `/v1/health/service/${name}`]),
  ...DESTINATIONS.map((name) => `/v1/connect/intentions/match?by=destination&name=${name}`),
];
/** The fields that tell which objects an answer has. The other differential tests compare the rest. */
const NAMING = /"(?:Key|Node|Service|ServiceName|CheckID|SourceName|DestinationName)":"[^"]+"/g;

interface TrialResponse {
  readonly status: number;
  readonly value: unknown;
}
type Ask = (method: string, path: string, body?: unknown) => Promise<TrialResponse>;

/** Creates objects with all the names that random policies mention. */
export async function populate(agent: RunningAgent): Promise<void> {
  const manage = asManager(agent);
  for (const name of ACL_NAMES) {
    for (const Service of ACL_NAMES) {
      const Check = { CheckID: Service, Name: 'alive', Status: 'passing', ServiceID: Service };
      await manage('PUT', '/v1/catalog/register', { Node: name, Address: '127.0.0.1', Service: { Service }, Check });
    }
    await manage('PUT', '/v1/session/create', { Node: name, Checks: [] });
    await manage('POST', '/v1/query', { Name: name, Service: { Service: name } });
  }
  for (const DestinationName of DESTINATIONS) {
    for (const SourceName of ['ab', '*']) await manage('POST', '/v1/connect/intentions', { SourceName, DestinationName, Action: 'allow' });
  }
  await restoreKeys(manage);
}

/** Creates a token with these policies and returns what it can see and do, by request. The objects of `populate` stay as they are. */
export async function tryPolicies(agent: RunningAgent, name: string, policies: readonly string[]): Promise<Map<string, string>> {
  const manage = asManager(agent);
  const Policies = policies.map((_rules, position) => ({ Name: `${name}-${position}` }));
  for (const [position, Rules] of policies.entries()) await manage('PUT', '/v1/acl/policy', { ...Policies[position], Rules });
  const { value: token } = await manage('PUT', '/v1/acl/token', { Policies });
  const ask = withToken(agent, (token as { SecretID: string }).SecretID);
  const outcomes = new Map<string, string>();
  for (const questions of ACL_QUESTIONS) {
    const answers = (await ask('POST', '/v1/internal/acl/authorize', questions)).value as { Allow: boolean }[];
    for (const { Allow, ...question } of answers) outcomes.set(JSON.stringify(question), String(Allow));
  }
  for (const path of READS) outcomes.set(`GET ${path}`, summarize(await ask('GET', path)));
  for (const prefix of PREFIXES) {
    const { status } = await ask('DELETE', `/v1/kv/${prefix}?recurse`);
    outcomes.set(`DELETE /v1/kv/${prefix}?recurse`, `${status}, then ${summarize(await manage('GET', '/v1/kv/?keys'))}`);
    if (status === 200) await restoreKeys(manage);
  }
  for (const DestinationName of DESTINATIONS) {
    const { status, value } = await ask('POST', '/v1/connect/intentions', { SourceName: 'new', DestinationName, Action: 'deny' });
    outcomes.set(`POST an intention to ${DestinationName}`, String(status));
    if (status === 200) await manage('DELETE', `/v1/connect/intentions/${(value as { ID: string }).ID}`);
  }
  return outcomes;
}

async function restoreKeys(manage: Ask): Promise<void> {
  await manage(
    'PUT',
    '/v1/txn',
    ACL_KEYS.map((Key) => ({ KV: { Verb: 'set', Key } })),
  );
}

function summarize({ status, value }: TrialResponse): string {
  if (status !== 200) return String(status);
  const json = JSON.stringify(value);
  return json.match(NAMING)?.toSorted().join() ?? json;
}

function withToken({ baseUrl }: RunningAgent, token: string): Ask {
  return async (method, path, sent) => {
    const json = sent === undefined ? '' : JSON.stringify(sent);
    // Consul 1.8.7 ignores the body of a new session when its length is not announced.
    const headers = { 'X-Consul-Token': token, 'Content-Length': String(Buffer.byteLength(json)) };
    const { status, body } = await exchange(baseUrl, method, path, headers, json);
    return { status, value: status === 200 ? (JSON.parse(body.toString()) as unknown) : body.toString() };
  };
}

/** Returns a function that sends requests with the management token, and throws when one fails. */
function asManager(agent: RunningAgent): Ask {
  const ask = withToken(agent, MANAGEMENT_TOKEN);
  return async (method, path, body) => {
    const answer = await ask(method, path, body);
    if (answer.status !== 200) throw new Error(`${method} ${agent.baseUrl}${path} ${JSON.stringify(body)}: ${JSON.stringify(answer)}`);
    return answer;
  };
}
