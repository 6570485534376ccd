// Measures what observed traffic costs the agent and Envoy for each request, and how soon a new edge is readable:
//   npx node --conditions=lictor-source test/envoy/measure-traffic.ts
import { readFileSync } from 'node:fs';
import { Agent, createServer, get } from 'node:http';
import { readProcessStats } from '@lictor/test-kit';
import { until } from '../support/process.ts';
import { HTTP_EVERYWHERE, TestMesh } from '../traffic/support/mesh.ts';

const CONNECTIONS = 20;
const REQUESTS = 50_000;
const agent = new Agent({ keepAlive: true });
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const call = (port: number) =>
  new Promise((resolve) => get({ host: '127.0.0.1', port, agent }, (response) => response.resume().on('end', resolve)));

async function load(port: number): Promise<void> {
  const sendShare = async (): Promise<void> => {
    for (let sent = 0; sent < REQUESTS / CONNECTIONS; sent++) await call(port);
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, sendShare));
}

/** Of a process and its children. */
function cpuMs(pid: number): number {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
  return children.reduce((sum, child) => sum + cpuMs(Number(child)), readProcessStats(pid).cpuMs);
}

const mesh = await TestMesh.startWith('Envoy');
try {
  await mesh.write(HTTP_EVERYWHERE);
  const start = (name: string, Config: object) =>
    mesh.service(name, { app: createServer((_request, response) => response.end()), proxy: { Config } });
  const envoys = { on: await start('on', {}), off: await start('off', { envoy_disable_traffic_reports: true }) };
  const ports = await mesh.caller('on', 'off');
  const startMs = performance.now();
  await call(ports.on);
  await until(async () => (await mesh.traffic('on')).length > 0, 'the edge is readable');
  print(`a new edge is readable after ${(performance.now() - startMs).toFixed(0)} ms`);
  for (const name of ['on', 'off', 'on', 'off'] as const) {
    const pids = [mesh.agent.process.pid!, envoys[name].pid!];
    const before = pids.map(cpuMs);
    await load(ports[name]);
    const [ofAgent, ofEnvoy] = pids.map((pid, at) => (((cpuMs(pid) - before[at]!) * 1000) / REQUESTS).toFixed(1));
    print(`reports ${name}: ${ofAgent} µs of the agent and ${ofEnvoy} µs of Envoy for each request`);
  }
  await until(async () => (await mesh.traffic('on'))[0]?.Allowed === 2 * REQUESTS + 1, 'every request is counted');
  print(`every request is counted; edges with reports off: ${(await mesh.traffic('off')).length}`);
} finally {
  agent.destroy();
  await mesh.stop();
}
