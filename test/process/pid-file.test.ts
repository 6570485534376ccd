import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { TestAgent } from '../support/agent.ts';

it('a PID file names the process that has started, whatever it named before, and a second start leaves it alone', async () => {
  const agent = await TestAgent.create();
  onTestFinished(() => agent.stop());
  const files = ['agent.pid', 'proxy.pid'].map((name) => join(agent.folder, name));
  const readPids = (): number[] => files.map((file) => Number(readFileSync(file, 'utf8')));
  for (const file of files) writeFileSync(file, String(process.pid));
  await agent.start('-dev', '-pid-file=agent.pid');
  const body = JSON.stringify({ Name: 'web', Port: 1, Connect: { SidecarService: {} } });
  await agent.json('/v1/agent/service/register', { method: 'PUT', body });
  const startProxy = () => agent.spawn('lictor', 'connect', 'proxy', '-sidecar-for=web', '-pid-file=proxy.pid');
  const pids = [agent.process.pid, startProxy().pid];
  await expect.poll(readPids).toEqual(pids);

  const ports = Object.entries(agent.ports).map(([name, port]) => `-${name}-port=${port}`);
  const second = agent.spawn('lictor', 'agent', '-dev', '-pid-file=agent.pid', '-grpc-tls-port=-1', ...ports);
  expect([await second.exited, await startProxy().exited]).toEqual([1, 1]);
  expect(readPids()).toEqual(pids);
});
