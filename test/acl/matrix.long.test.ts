import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createRoutes, type Route, type RouteName } from '@lictor/api/internal/testing';
import { type LocalCluster, startCluster } from '@lictor/testing/cluster';
import { afterAll, beforeAll, describe, expect, expectTypeOf, it } from 'vitest';
import { aclTrials } from './matrix/acl.ts';
import { agentTrials } from './matrix/agent.ts';
import { catalogTrials, meshTrials, storeTrials } from './matrix/data.ts';
import { CANARY, FIRST_KEY } from './matrix/fixtures.ts';
import { internalUiTrials } from './matrix/internal-ui.ts';
import { operatorTrials } from './matrix/operator.ts';
import { peeringTrials } from './matrix/peering.ts';
import { type Ask, expectPermitted, TrialRunner } from './matrix/runner.ts';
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

let cluster: LocalCluster;
let onClient: TrialRunner;
let onServer: TrialRunner;
let serverGossipAddress: string;
const metricsBackend = createServer((_request, response) => response.end(CANARY));
beforeAll(async () => {
  await once(metricsBackend.listen(0, '127.0.0.1'), 'listening');
  const ui = `ui_config { enabled = true metrics_proxy { base_url = "http://127.0.0.1:${(metricsBackend.address() as AddressInfo).port}" } }`;
  cluster = await startCluster({ clients: 1, acl: true, hcl: `encrypt = "${FIRST_KEY}" ${ui}` });
  onClient = new TrialRunner(cluster.agent.httpAddress, cluster.managementToken);
  onServer = new TrialRunner(cluster.servers[0]?.httpAddress ?? '', cluster.managementToken);
  const server = (await cluster.agent.client.agent.members()).find(({ Name }) => Name === 'server-1');
  serverGossipAddress = `127.0.0.1:${server?.Port}`;
});
afterAll(() => cluster.stop().finally(() => metricsBackend.close()));

describe('on a client agent with default deny', () => {
  it.each(cases)('%s needs %s', async (_request, _needs, route, trial) => {
    const id = (await trial.given?.(onClient.manage)) ?? '';
    const path = route.path + (trial.rest ?? '').replace('{id}', id).replace('{gossip}', serverGossipAddress);
    const ask: Ask = (token) => onClient.send({ ...route, path }, token, trial.body);
    if (trial.needs !== 'nothing') await onClient.expectGuarded(ask, trial, trial.needs, route.method === 'GET');
    else for (const token of ['', randomUUID(), (await onClient.tokenWith('')).token]) expectPermitted(await ask(token), trial);
  });
});

describe('on a server, which keeps the answers to repeated reads', () => {
  it.each(cases.filter(([, , route]) => route.read !== undefined))('%s needs %s', async (_request, _needs, route, trial) => {
    await onServer.expectGuardedWhenKept(route.path, trial);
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
