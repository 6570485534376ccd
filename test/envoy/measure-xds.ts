// Measures many simulated Envoys on one server of the built command:
//   npx node --conditions=lictor-source test/envoy/measure-xds.ts [--proxies=1000] [--rate=250] [--changes=5] [--settle=150] [--idle=60] [--acl]
import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { measureXds } from './support/xds-scale.ts';

const { values } = parseArgs({
  options: {
    proxies: { type: 'string', default: '1000' },
    rate: { type: 'string', default: '250' },
    changes: { type: 'string', default: '5' },
    // V8 can wait for more than a minute before it shrinks an idle heap.
    settle: { type: 'string', default: '150' },
    // Two rounds of keepalive pings.
    idle: { type: 'string', default: '60' },
    acl: { type: 'boolean', default: false },
  },
});
const proxies = Number(values.proxies);
const load = loadavg()[0]?.toFixed(1);
const steps = await measureXds({
  proxies,
  rate: Number(values.rate),
  changes: Number(values.changes),
  idleMs: Number(values.idle) * 1_000,
  settleMs: Number(values.settle) * 1_000,
  hasAcls: values.acl,
});
const rows = steps.map(({ name, tookMs, cpuMs, rssBytes, responses }) => {
  const addedKib = (rssBytes - steps[0]!.rssBytes) / 1_024 / proxies;
  return `| ${[name, tookMs.toFixed(0), responses, (cpuMs / proxies).toFixed(2), (rssBytes / 2 ** 20).toFixed(0), addedKib.toFixed(0)].join(' | ')} |`;
});
process.stdout.write(`load before: ${load}
| step | until the last proxy, ms | responses | server's CPU per proxy, ms | server, MiB | added per proxy, KiB |
|---|---|---|---|---|---|
${rows.join('\n')}\n`);
