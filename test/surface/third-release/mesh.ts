// A local port that leads to an upstream, a tap, and the doctor's report.
import { equal } from 'node:assert/strict';
import { once } from 'node:events';
import type { DoctorReport, TapOptions, TapPage } from '@lictor/sdk';
import { join, type LocalPort } from '@lictor/sdk/connect';
import { startCluster } from '@lictor/testing/cluster';

const cluster = await startCluster({ servers: 1 });
const { client } = cluster.agent;

const api = await join('api', { client });
const server = api.createServer((request, response) => response.end(`hello, ${request.caller.service}`));
await once(server.listen(0, '127.0.0.1'), 'listening');
const web = await join('web', { client, upstreams: ['api'] });
await web.waitFor('api', { signal: AbortSignal.timeout(60_000) });
const local: LocalPort = await web.listenFor('api');
equal(await (await fetch(`http://${local.host}:${local.port}/`)).text(), 'hello, web');
await local.close();

const filter: TapOptions = { source: 'web' };
const page: TapPage = (await client.connect.tap('api', filter)).value;
equal(Array.isArray(page.Records), true);

const report: DoctorReport = await client.agent.doctor();
equal(report.Datacenter, 'dc1');
equal(
  report.Checks.some(({ ID }) => ID === 'quorum'),
  true,
);

await web.close();
await api.close({ drainMs: 0 });
await cluster.stop();
