// Measures a mesh of many agents: `node --conditions=lictor-source packages/testing/scripts/scale.ts [--clients=50] [--services=20]`.
// Each server is a process. All clients and sidecars share this process, which limits them on a machine with few cores.
import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { print, tableHead, tableRow } from '@lictor/test-kit';
import { runScale, type Step } from '../src/scale/run-scale.ts';

const { values } = parseArgs({
  options: {
    servers: { type: 'string', default: '3' },
    clients: { type: 'string', default: '50' },
    services: { type: 'string', default: '20' },
    idle: { type: 'string', default: '30' },
  },
});

function line({ name, tookMs, spread, load, ownCpu }: Step): string {
  const arrival = spread === undefined ? '' : [spread.p50Ms, spread.p99Ms, spread.maxMs].map((ms) => ms.toFixed(0)).join(' / ');
  const percent = (part: number): string => `${(part * 100).toFixed(0)} %`;
  const rss = load.rssMib.map((mib) => mib.toFixed(0)).join(', ');
  return tableRow([name, `${(tookMs / 1000).toFixed(2)} s`, arrival, rss, load.cpu.map(percent).join(', '), percent(ownCpu)]);
}

print(`load before: ${loadavg()[0]?.toFixed(1) ?? ''}`);
print(tableHead(['step', 'took', 'arrival p50 / p99 / max, ms', 'servers, MiB', 'servers, CPU', 'clients and sidecars, CPU']));
await runScale({
  servers: Number(values.servers),
  clients: Number(values.clients),
  services: Number(values.services),
  idleMs: Number(values.idle) * 1000,
  onStep: (step) => print(line(step)),
});
print(`load after: ${loadavg()[0]?.toFixed(1) ?? ''}`);
