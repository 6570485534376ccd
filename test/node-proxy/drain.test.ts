import { createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../support/process.ts';
import { ask, call, Machine, open, untilAnswer } from './support.ts';

async function startMachine(): Promise<Machine> {
  const machine = await Machine.create();
  onTestFinished(() => machine.stop());
  await machine.agent.start('-dev', '-node=node', '-log-level=info');
  return machine;
}

it('a draining node proxy keeps the upstreams and the local services that an inbound stream needs', { timeout: 90_000 }, async () => {
  const machine = await startMachine();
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

it("a draining dataplane keeps the upstreams of a pod's first proxy for the streams of its second", { timeout: 90_000 }, async () => {
  const machine = await startMachine();
  const [publicPort = 0, adminPort, gracefulPort] = await freePorts(3);
  const Meta = { pod: 'a' };
  const first = await machine.add('first', { calls: 'web', meta: Meta });
  const Port = await machine.listen(createServer((socket) => socket.on('error', () => undefined).pipe(socket)));
  await machine.client.agent.registerService({
    Name: 'second',
    Port,
    Meta,
    Connect: { SidecarService: { Port: publicPort, Check: { TTL: '1h', Status: 'passing' } } },
  });
  const web = await machine.add('web', { calls: 'second' });
  machine.proxy(['-sidecar-for=web']);
  const flags = `-proxy=builtin -addresses=127.0.0.1 -tls-disabled -service-node-name=node -proxy-meta=pod=a -shutdown-grace-period-seconds=600
    -grpc-port=${machine.agent.ports.grpc} -envoy-admin-bind-port=${adminPort} -graceful-port=${gracefulPort}`;
  const dataplane = machine.agent.spawn('lictor', 'dataplane', ...flags.split(/\s+/));
  await Promise.all([untilAnswer(web, 'hi'), untilAnswer(first, 'web:hi')]);
  const inbound = open(web);
  expect(await ask(inbound)).toBe('hi');

  dataplane.signal('SIGTERM');
  await dataplane.waitFor(/draining/);
  expect([await call(web), await call(first)]).toEqual(['closed', 'web:hi']);
  inbound.end();
  expect(await dataplane.exited).toBe(0);
});

it("a new proxy gets the upstream's socket at once from a removed proxy that still drains", { timeout: 90_000 }, async () => {
  const machine = await startMachine();
  const socketPath = `${machine.agent.folder}/upstream.sock`;
  await machine.add('old', { socketPath });
  const web = await machine.add('web', { calls: 'old' });
  const proxy = machine.proxy(['-all', '-drain-timeout=10m']);
  await untilAnswer(web, 'old:hi');
  const inbound = open(web);
  expect(await ask(inbound)).toBe('old:hi');
  await machine.client.agent.deregisterService('old');
  await proxy.waitFor(/draining/);
  await machine.add('new', { socketPath });
  await untilAnswer(socketPath, 'new:hi');
  expect(await ask(inbound)).toBe('old:hi');
});
