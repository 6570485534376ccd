import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, expectTypeOf, it } from 'vitest';
import { createRoutes, type RouteName } from '../../packages/api/src/http/routes.ts';
import type { Route } from '../../packages/api/src/http/routing/route.ts';
import { type Need, rulesWith, rulesWithout } from '../../packages/server/src/testing/needed-rules.ts';
import { type LocalCluster, startCluster } from '../../packages/testing/src/cluster/index.ts';
import { aclTrials } from './matrix/acl.ts';
import { agentTrials } from './matrix/agent.ts';
import { catalogTrials, meshTrials, storeTrials } from './matrix/data.ts';
import { CANARY, FIRST_KEY, type Manage } from './matrix/fixtures.ts';
import { internalUiTrials } from './matrix/internal-ui.ts';
import { operatorTrials } from './matrix/operator.ts';
import { peeringTrials } from './matrix/peering.ts';
import type { Trial, Trials } from './matrix/trial.ts';

/** A route without a trial is a compile error. */
const TRIALS: Trials<'/'> = {
  ...aclTrials,
  ...agentTrials,
  ...catalogTrials,
  ...internalUiTrials,
  ...meshTrials,
  ...storeTrials,
  ...operatorTrials,
  ...peeringTrials,
};

const trialsOf = ({ method, path }: Route): Trial[] => [TRIALS[`${method} ${path}` as RouteName]].flat();
const endsAgent = ({ path }: Route): number => Number(path === '/v1/agent/leave');
const routes = createRoutes().toSorted((a, b) => endsAgent(a) - endsAgent(b));
const cases = routes.flatMap((route) =>
  trialsOf(route).map(
    (trial) => [`${route.method} ${route.path}${trial.rest ?? ''}`, String(trial.needs) || 'a token', route, trial] as const,
  ),
);

interface Answer {
  readonly status: number;
  readonly text: string;
}
type Ask = (token: string) => Promise<Answer>;

let cluster: LocalCluster;
let serverGossipAddress: string;
const metricsBackend = createServer((_request, response) => response.end(CANARY));
beforeAll(async () => {
  await once(metricsBackend.listen(0, '127.0.0.1'), 'listening');
  const ui = `ui_config { enabled = true metrics_proxy { base_url = "http://127.0.0.1:${(metricsBackend.address() as AddressInfo).port}" } }`;
  cluster = await startCluster({ clients: 1, acl: true, hcl: `encrypt = "${FIRST_KEY}" ${ui}` });
  const server = (await cluster.agent.client.agent.members()).find(({ Name }) => Name === 'server-1');
  serverGossipAddress = `127.0.0.1:${server?.Port}`;
});
afterAll(() => cluster.stop().finally(() => metricsBackend.close()));

describe('on a client agent with default deny', () => {
  it.each(cases)('%s needs %s', async (_request, _needs, route, trial) => {
    const id = (await trial.given?.(manage)) ?? '';
    const path = route.path + (trial.rest ?? '').replace('{id}', id).replace('{gossip}', serverGossipAddress);
    const ask: Ask = (token) => send({ ...route, path }, token, trial.body);
    if (trial.needs !== 'nothing') await expectGuarded(ask, trial, trial.needs, route.method === 'GET');
    else for (const token of ['', randomUUID(), await tokenWith('')]) expectPermitted(await ask(token), trial);
  });
});

describe('on a server, which keeps the answers to repeated reads', () => {
  it.each(cases.filter(([, , route]) => route.read !== undefined))('%s needs %s', async (_request, _needs, route, trial) => {
    const path = route.path + (trial.rest ?? '').replace('{id}', (await trial.given?.(manage)) ?? '');
    const ask: Ask = async (token) => {
      const once = (): Promise<Answer> => send({ ...route, path }, token, undefined, cluster.servers[0]);
      await once();
      await once();
      return once();
    };
    await expectGuarded(ask, trial, trial.needs === 'nothing' ? [] : trial.needs, true);
  });
});

describe('the route table', () => {
  it('has literal paths only, without which a missing trial would compile', () => {
    expectTypeOf<Extract<`${Route['method']} /any`, RouteName>>().toBeNever();
    expect(Object.keys(TRIALS)).toHaveLength(routes.length);
  });

  it('declares permissions that the trials need', () => {
    for (const route of routes) {
      if (route.acl.by === 'none') continue;
      const needs = trialsOf(route).flatMap((trial) => trial.needs);
      expect(needs.join(), route.path).toContain(`${route.acl.resource}:${route.acl.access}`);
    }
  });
});

async function expectGuarded(ask: Ask, trial: Trial, needs: readonly Need[], isRead: boolean): Promise<void> {
  const { or, shows, changes } = trial;
  const exact = await tokenWith(rulesWith(needs));
  const lacking = new Map(needs.length === 0 ? [] : [['a token', '']]);
  for (const need of needs) lacking.set(need, await tokenWith(rulesWithout(or === undefined ? [need] : [need, or])));
  // A permitted read comes first, so that the others meet filled caches. Coordinates and events take a while to appear.
  if (isRead) await expect.poll(async () => (await ask(cluster.managementToken)).text).toContain(shows ?? '');
  const state = async (): Promise<unknown> => changes && (await send({ method: 'GET', path: changes }, cluster.managementToken)).text;
  const before = await state();

  expect(await ask(randomUUID()), 'with an unknown token').toEqual({ status: 403, text: expect.stringMatching(/ACL not found$/) });
  for (const [missing, token] of lacking) expectRefused(await ask(token), trial, `without ${missing}`);
  expect(await state()).toBe(before);

  expectPermitted(await ask(exact), trial);
  if (changes !== undefined) await expect.poll(state).not.toBe(before);
}

function expectRefused(answer: Answer, { shows, refusal = 403 }: Trial, caller: string): void {
  if (shows === undefined) expect(answer, caller).toEqual({ status: refusal, text: expect.stringContaining('Permission denied') });
  else expect(answer.status, caller).toBeOneOf([200, 403, 404]);
  expect(answer.text, caller).not.toContain(shows ?? CANARY);
}

function expectPermitted(answer: Answer, { shows = '', fails }: Trial): void {
  if (fails === undefined) expect(answer).toEqual({ status: 200, text: expect.stringContaining(shows) });
  else expect(answer.text).toMatch(fails);
}

async function send(
  { method, path, streams }: { method: string; path: string; streams?: boolean },
  token: string,
  body?: unknown,
  agent = cluster.agent,
): Promise<Answer> {
  const headers = token === '' ? {} : { 'X-Consul-Token': token };
  const response = await fetch(agent.httpAddress + path, {
    method,
    headers,
    body: body === undefined ? null : JSON.stringify(body),
  });
  if (streams !== true || !response.ok) return { status: response.status, text: await response.text() };
  await response.body?.cancel();
  return { status: response.status, text: '' };
}

const manage: Manage = async (method, path, body) => {
  const { status, text } = await send({ method, path }, cluster.managementToken, body);
  if (status !== 200) throw new Error(`${method} ${path}: ${status} ${text}`);
  return /"(?:Accessor)?ID":"([^"]+)"/.exec(text)?.[1] ?? '';
};

async function tokenWith(Rules: string): Promise<string> {
  const SecretID = randomUUID();
  const ID = await manage('PUT', '/v1/acl/policy', { Name: randomUUID(), Rules });
  await manage('PUT', '/v1/acl/token', { SecretID, Policies: [{ ID }] });
  return SecretID;
}
