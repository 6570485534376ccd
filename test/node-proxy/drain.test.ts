import { expect, it, onTestFinished } from 'vitest';
import { ask, call, Machine, open, untilAnswer } from './support.ts';

it('a draining node proxy keeps the upstreams and the local services that an inbound stream needs', { timeout: 90_000 }, async () => {
  const machine = await Machine.create();
  onTestFinished(() => machine.stop());
  await machine.agent.start('-dev', '-log-level=info');
  await machine.add('store');
  const api = await machine.add('api', { calls: 'store' });
  const web = await machine.add('web', { calls: 'api' });
  const proxy = machine.proxy(['-all', '-except=web', '-drain-timeout=10m']);
  machine.agent.spawn('lictor', 'connect', 'proxy', '-sidecar-for=web');
  await Promise.all([untilAnswer(web, 'api:hi'), untilAnswer(api, 'store:hi')]);
  const inbound = open(web);
  expect(await ask(inbound)).toBe('api:hi');

  proxy.signal('SIGTERM');
  await proxy.waitFor(/draining/);
  expect([await call(web), await call(api), await ask(inbound)]).toEqual(['closed', 'store:hi', 'api:hi']);
  inbound.end();
  expect(await proxy.exited).toBe(0);
});
