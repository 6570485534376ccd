import { Resolver } from 'node:dns/promises';
import { onTestFinished } from 'vitest';
import { LICTOR, TestProcess } from '../../support/process.ts';
import type { ClusterServer } from './server.ts';

/** Starts `connect proxy` beside an agent. It ends with the test. */
export async function startProxy(agent: ClusterServer, token: string, ...flags: readonly string[]): Promise<TestProcess> {
  const proxy = new TestProcess(LICTOR, ['connect', 'proxy', ...flags], {
    env: { CONSUL_HTTP_ADDR: agent.httpAddress, CONSUL_HTTP_TOKEN: token },
  });
  onTestFinished(async () => void (await proxy.stop('SIGKILL')));
  await proxy.waitFor(/Starting listener/);
  return proxy;
}

/** Asks an agent's DNS for the addresses of a service. */
export function lookUp({ place }: ClusterServer, service: string): Promise<string[]> {
  const resolver = new Resolver({ timeout: 10_000 });
  resolver.setServers([`${place.host}:${place.ports.dns}`]);
  return resolver.resolve4(`${service}.service.consul`);
}
