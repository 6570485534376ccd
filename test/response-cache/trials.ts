import { randomUUID } from 'node:crypto';
import { Resolver } from 'node:dns/promises';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { TestAgent } from '../support/agent.ts';
import { until } from '../support/process.ts';

export const ROOT_TOKEN = '7d3a1c52-0b6e-4f0a-9c1d-2e5f8a7b6c4d';
const READ_ALL = 'key_prefix "" { policy = "read" } service_prefix "" { policy = "read" } node_prefix "" { policy = "read" }';
/** The second request is kept, so the later ones are answered from the cache. */
const REPEATS = 4;

/** An agent with default deny, and the ways in which its users read and change it. */
export class Users {
  readonly agent: TestAgent;
  readonly #resolver = new Resolver();

  private constructor(agent: TestAgent) {
    this.agent = agent;
    this.#resolver.setServers([`127.0.0.1:${agent.ports.dns}`]);
  }

  static async start(environment: NodeJS.ProcessEnv = {}): Promise<Users> {
    const agent = await TestAgent.create();
    agent.ownEnvironment = environment;
    const users = new Users(agent);
    users.#writeConfig('');
    await agent.start('-dev', '-config-file=agent.hcl');
    await until(async () => (await users.get('acl/token/self')).startsWith('200'), 'ACLs are ready');
    return users;
  }

  async put<Answer>(path: string, body: unknown, method = 'PUT'): Promise<Answer> {
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    return this.agent.json(`/v1/${path}`, { method, body: text, headers: { 'X-Consul-Token': ROOT_TOKEN } });
  }

  /** Returns the status and the body. */
  async get(path: string, token = ROOT_TOKEN, headers: Record<string, string> = {}): Promise<string> {
    const response = await fetch(`http://${this.agent.address}/v1/${path}`, { headers: { 'X-Consul-Token': token, ...headers } });
    return `${response.status} ${await response.text()}`;
  }

  /** Returns the addresses in their order, or the error code. */
  lookUp(service: string): Promise<string> {
    return this.#resolver.resolve4(`${service}.service.consul`).then(String, (error: NodeJS.ErrnoException) => error.code ?? '');
  }

  async createReader(exceptions = ''): Promise<{ readonly token: string; readonly policy: string }> {
    const { ID } = await this.put<{ ID: string }>('acl/policy', { Name: randomUUID(), Rules: `${READ_ALL} ${exceptions}` });
    const { SecretID } = await this.put<{ SecretID: string }>('acl/token', { Policies: [{ ID }] });
    return { token: SecretID, policy: ID };
  }

  async setAgentToken(kind: string, Token: string): Promise<void> {
    await this.put(`agent/token/${kind}`, { Token });
  }

  async register(service: string, host: number, Status = 'passing'): Promise<void> {
    const Check = { Name: 'up', CheckID: service, ServiceID: service, Status };
    await this.put('catalog/register', { Node: `n${host}`, Address: `10.0.0.${host}`, Service: { Service: service }, Check });
  }

  async reload(hcl: string): Promise<void> {
    this.#writeConfig(hcl);
    await this.put('agent/reload', '');
  }

  #writeConfig(hcl: string): void {
    const acl = `acl { enabled = true default_policy = "deny" tokens { initial_management = "${ROOT_TOKEN}" } }`;
    writeFileSync(join(this.agent.folder, 'agent.hcl'), `${acl}\ntelemetry { prometheus_retention_time = "1h" }\n${hcl}`);
  }
}

async function expectAlways(ask: () => Promise<string>, expected: RegExp): Promise<void> {
  for (let count = 0; count < REPEATS; count++) expect(await ask()).toMatch(expected);
}

/** Each trial fills the cache, changes one thing, and expects the very next answer to show it. */
export const TRIALS: Readonly<Record<string, (users: Users) => Promise<void>>> = {
  'shows a write': async (users) => {
    for (const value of ['one', 'two']) {
      await users.put('kv/written/a', value);
      await expectAlways(() => users.get('kv/written/a?raw'), new RegExp(`^200 ${value}`));
      await expectAlways(() => users.get('kv/written/a?raw&consistent'), new RegExp(`^200 ${value}`));
      await expectAlways(() => users.get('kv/writ?recurse'), new RegExp(btoa(value)));
    }
  },
  'shows a failed check': async (users) => {
    await users.setAgentToken('dns', ROOT_TOKEN);
    await users.register('failing', 1);
    await expectAlways(() => users.get('health/service/failing?passing'), /10\.0\.0\.1/);
    await expectAlways(() => users.lookUp('failing'), /10\.0\.0\.1/);
    await users.register('failing', 1, 'critical');
    await expectAlways(() => users.get('health/service/failing?passing'), /^200 \[\]/);
    await expectAlways(() => users.lookUp('failing'), /ENOTFOUND/);
  },
  'shows a new instance': async (users) => {
    for (const host of [21, 22]) {
      await users.register('growing', host);
      await expectAlways(() => users.get('catalog/service/growing'), new RegExp(`"n${host}"`));
    }
  },
  'is not given to another token': async (users) => {
    await users.put('kv/private', 'x');
    await expectAlways(() => users.get('kv/private'), /^200/);
    await expectAlways(() => users.get('kv/private', ''), /^403/);
    await expectAlways(() => users.get('kv/private', '', { Authorization: `Bearer ${ROOT_TOKEN}` }), /^200/);
    await expectAlways(() => users.get('kv/private', '', { Authorization: `Bearer ${randomUUID()}` }), /^403/);
  },
  'is shared only by tokens that may read all of it': async (users) => {
    const [whole, blind] = [await users.createReader(), await users.createReader('node "n31" { policy = "deny" }')];
    const foreign = await users.createReader('service "shared" { policy = "deny" }');
    for (const host of [31, 32]) await users.register('shared', host);
    for (const path of ['health/service/shared', 'health/service/shared?cached']) {
      await expectAlways(() => users.get(path, whole.token), /"n31"/);
      await expectAlways(() => users.get(path, blind.token), /^200 (?!.*n31).*n32/s);
      await expectAlways(() => users.get(path, foreign.token), /^200 (?!.*n31)/s);
    }
  },
  'of a subscription loses what its token may no longer read': async (users) => {
    const { token, policy } = await users.createReader();
    const read = (): Promise<string> => users.get('health/service/followed?cached', token);
    await users.register('followed', 31);
    await expectAlways(read, /"n31"/);
    await users.put(`acl/policy/${policy}`, { Name: randomUUID(), Rules: `${READ_ALL} node "n31" { policy = "deny" }` });
    await users.register('followed', 32);
    await until(async () => (await read()).includes('"n32"'), 'the new instance has arrived');
    await expectAlways(read, /^200 (?!.*n31)/s);
  },
  'ends with the permission': async (users) => {
    const { token, policy } = await users.createReader();
    await users.put('kv/permitted', 'x');
    await expectAlways(() => users.get('kv/permitted', token), /^200/);
    await expectAlways(() => users.get('kv/permitted?consistent', token), /^200/);
    await users.put(`acl/policy/${policy}`, '', 'DELETE');
    await expectAlways(() => users.get('kv/permitted', token), /^403/);
    await expectAlways(() => users.get('kv/permitted?consistent', token), /^403/);
  },
  'ends with the default token': async (users) => {
    await users.put('kv/default', 'x');
    await users.setAgentToken('default', ROOT_TOKEN);
    await expectAlways(() => users.get('kv/default', ''), /^200/);
    await users.setAgentToken('default', '');
    await expectAlways(() => users.get('kv/default', ''), /^403/);
  },
  'ends with the token of DNS': async (users) => {
    await users.register('hidden', 1);
    await users.setAgentToken('dns', ROOT_TOKEN);
    await expectAlways(() => users.lookUp('hidden'), /10\.0\.0\.1/);
    await users.setAgentToken('dns', '');
    await expectAlways(() => users.lookUp('hidden'), /ENOTFOUND/);
  },
  'is not given to a request with other headers': async (users) => {
    await users.put('kv/headers', 'x');
    await expectAlways(() => users.get('kv/headers'), /^200/);
    await expectAlways(() => users.get('kv/headers', ROOT_TOKEN, { 'X-Consul-Namespace': 'team' }), /^400/);
  },
  'follows a reload': async (users) => {
    await users.register('reloaded', 1, 'warning');
    await users.reload('');
    await users.setAgentToken('dns', ROOT_TOKEN);
    await expectAlways(() => users.lookUp('reloaded'), /10\.0\.0\.1/);
    await users.reload('dns_config { only_passing = true }');
    await expectAlways(() => users.lookUp('reloaded'), /ENOTFOUND/);
  },
  'is shuffled for each DNS client': async (users) => {
    await users.setAgentToken('dns', ROOT_TOKEN);
    for (let host = 1; host <= 10; host++) await users.register('many', host);
    await expectAlways(() => users.lookUp('many'), /^[^,]+,[^,]+,[^,]+$/);
    const first = new Set<string | undefined>();
    // An instance is not first in any of 300 answers with a probability of 2 in 10^14.
    for (let count = 0; count < 300; count++) first.add((await users.lookUp('many')).split(',')[0]);
    expect(first.size).toBe(10);
  },
  'is counted like any other': async (users) => {
    const counts = async (): Promise<number[]> => {
      const text = await users.get('agent/metrics?format=prometheus');
      return [/^consul_api_http_count\{.*GET.*v1_kv_.*\} (\d+)/m, /^consul_rpc_query (\d+)/m].map((line) => Number(line.exec(text)?.[1]));
    };
    await users.put('kv/counted', 'x');
    await users.get('kv/counted');
    const [requests = 0, queries = 0] = await counts();
    for (let count = 0; count < 40; count++) await users.get('kv/counted');
    const after = await counts();
    expect(after[0]).toBe(requests + 40);
    expect(after[1]).toBeGreaterThanOrEqual(queries + 40);
  },
};
