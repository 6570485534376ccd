import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { volume } from '@lictor/test-kit';
import { expect, it, onTestFinished } from 'vitest';
import { freePorts, until } from '../support/process.ts';
import { ask } from './support/apps.ts';
import { PROXIES, TestMesh } from './support/mesh.ts';

/** `LICTOR_CHANGE_SECONDS=600` gives the long run. */
const SECONDS = volume(4, 30, 'LICTOR_CHANGE_SECONDS');
const POLICIES = ['random', 'round_robin', 'least_request', 'ring_hash', 'maglev'];

/** Each round renames the subsets, and changes weights, balancer, timeouts, intentions and the header by which it is recognised. */
function entriesOf(round: number): object[] {
  const names = [`a${round}`, `b${round}`];
  const Subsets = Object.fromEntries(names.map((name, version) => [name, { Filter: `Service.Meta.version == ${version}` }]));
  const weight = (round * 25) % 125;
  const rule = round % 2 === 0 ? { Action: 'allow' } : { Permissions: [{ Action: 'allow', HTTP: { PathPrefix: '/' } }] };
  return [
    { Kind: 'service-defaults', Name: 'api', Protocol: 'http', LocalRequestTimeoutMs: 60_000 + round, LocalConnectTimeoutMs: 10_000 },
    {
      Kind: 'service-resolver',
      Name: 'api',
      Subsets,
      ConnectTimeout: `${10 + (round % 3)}s`,
      LoadBalancer: { Policy: POLICIES[round % 5] },
    },
    {
      Kind: 'service-splitter',
      Name: 'api',
      Splits: names.map((ServiceSubset, at) => ({ ServiceSubset, Weight: at === 0 ? weight : 100 - weight })),
    },
    { Kind: 'service-router', Name: 'api', Routes: [{ Destination: { ResponseHeaders: { Set: { round: String(round) } } } }] },
    { Kind: 'service-intentions', Name: 'api', Sources: [{ Name: 'web', ...rule }] },
  ];
}

it.each(PROXIES)(
  'with %s proxies, changes of config entries under load lose no request, and bad entries change nothing',
  {
    timeout: (SECONDS + 300) * 1000,
  },
  async (kind) => {
    const mesh = await TestMesh.startWith(kind);
    mesh.drainSeconds = 600;
    const { agent } = mesh;
    onTestFinished(() => agent.stop());
    const put = (path: string, body: unknown) => agent.json(`/v1/${path}`, { method: 'PUT', body: JSON.stringify(body) });
    const application = createServer({ keepAliveTimeout: 0 }, (request, response) => void text(request).then((body) => response.end(body)));
    await once(application.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => application.close().closeAllConnections());
    const [port = 0] = await freePorts(1);
    await put('config-batch', entriesOf(0));
    const Port = (application.address() as AddressInfo).port;
    for (const version of ['0', '1'])
      await put('agent/service/register', { ID: `api-${version}`, Name: 'api', Port, Meta: { version }, Connect: { SidecarService: {} } });
    await put('agent/service/register', {
      Name: 'web',
      Connect: { SidecarService: { Proxy: { Upstreams: [{ DestinationName: 'api', LocalBindPort: port }] } } },
    });
    for (const id of ['api-0', 'api-1', 'web']) await mesh.run(`${id}-sidecar-proxy`);
    const passing = async (name: string) => (await agent.json<unknown[]>(`/v1/health/connect/${name}?passing`)).length;
    await until(async () => (await passing('api')) + (await passing('web')) === 3, 'the sidecars are ready');
    await until(async () => (await ask(port)).status === 200, 'the caller has got the instances', { retryErrors: true });

    const failures: unknown[] = [];
    const load = { isRunning: true, sent: 0, seenRound: -1 };
    // A POST is never sent twice, so no retry hides a lost one.
    const caller = async (): Promise<void> => {
      while (load.isRunning) {
        const body = String(load.sent++);
        const response = await fetch(`http://127.0.0.1:${port}/`, { method: 'POST', body });
        const answer = await response.text();
        if (!response.ok || answer !== body) failures.push(`${response.status} ${answer}`);
        load.seenRound = Math.max(load.seenRound, Number(response.headers.get('round')));
      }
    };
    const callers = Array.from({ length: 8 }, () => caller().catch((error: unknown) => failures.push(error)));
    const endMs = performance.now() + SECONDS * 1000;
    let round = 0;
    while (performance.now() < endMs && failures.length === 0) {
      const sentBefore = load.sent;
      await put('config-batch', entriesOf(++round));
      await expect(put('config', { Kind: 'service-resolver', Name: 'api' })).rejects.toThrow('does not have a subset');
      await until(() => failures.length > 0 || (load.seenRound === round && load.sent > sentBefore + 200), 'requests follow the change');
    }
    load.isRunning = false;
    await Promise.all(callers);
    process.stdout.write(`${load.sent} requests during ${round} changes\n`);
    expect(failures).toEqual([]);
  },
);
