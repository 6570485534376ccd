import type { TapFilter, TapPage, TapRecord } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { ask, READ_NODES, serviceRules } from '../acl/testing/harness.ts';
import type { LocalCluster } from '../start-cluster.ts';
import { closed, echoes, get, onlyPaths, startPrograms } from './testing/harness.ts';

/** Resolves when the service's instance takes part. The result is for `expect.poll`, and gives reports time to travel. */
async function startTap(cluster: LocalCluster, filter: TapFilter = {}): Promise<() => Promise<TapRecord[]>> {
  const records: TapRecord[] = [];
  let index = 0;
  const read = async (): Promise<TapPage> => {
    await cluster.clock.advance(100);
    const { value, meta } = await cluster.agent.client.connect.tap('api', { ...filter, index });
    index = meta.index;
    records.push(...value.Records);
    return value;
  };
  await expect.poll(read).toMatchObject({ Instances: 1, Tapped: 1 });
  return () => read().then(() => records);
}

describe('a tap', () => {
  it('has the requests, errors and denials of a program, without their queries', async () => {
    const { cluster, web, api, serve, intend } = await startPrograms('http', { clients: 1 });
    await intend(onlyPaths('/200', '/500'));
    await serve(api.createServer((request, response) => response.writeHead(Number(request.url?.slice(1, 4))).end()));
    await expect.poll(() => get(web, '/403')).toContain('RBAC');
    const records = await startTap(cluster, { source: 'web' });
    for (const status of ['200', '500', '403']) await get(web, `/${status}?key=secret`);
    const common = {
      Source: 'web',
      Method: 'GET',
      Node: cluster.agent.name,
      Instance: expect.stringContaining('api') as string,
      Rule: 'api/web',
    };
    await expect
      .poll(async () => (await records()).toSorted((a, b) => a.Status - b.Status))
      .toMatchObject([
        { ...common, Path: '/200', Status: 200, Outcome: 'allowed', Failed: false },
        { ...common, Path: '/403', Status: 403, Outcome: 'denied', Failed: false },
        { ...common, Path: '/500', Status: 500, Outcome: 'allowed', Failed: true },
      ]);
  });

  it('has the connections of a program, and shows one that is revoked', async () => {
    const { cluster, web, api, serve, intend } = await startPrograms();
    await serve(api.createTlsServer((socket) => socket.on('error', () => undefined).pipe(socket)));
    const records = await startTap(cluster);
    const socket = await web.connect('api');
    expect(await echoes(socket)).toBe(true);
    await Promise.all([closed(socket), intend({ Action: 'deny' })]);
    await expect.poll(records).toMatchObject([
      { Kind: 'open', Source: 'web', Outcome: 'allowed' },
      { Kind: 'close', Outcome: 'denied', Rule: 'api/web' },
    ]);
  });

  it('needs service:write on the destination for each read and each report, and node:read to show a node', async () => {
    const { cluster, agent, web, api, serve, createToken } = await startPrograms('http');
    await serve(api.createServer((_request, response) => response.end()));
    const records = await startTap(cluster);
    await get(web);
    await expect.poll(records).toHaveLength(1);
    const reader = await createToken(serviceRules('write', 'api'));
    const read = () => ask(agent, reader.secret, 'GET connect/tap/api?index=1');
    expect(JSON.parse((await read()).text)).toMatchObject({ Records: [{ Node: '', Path: '/' }] });
    await reader.setRules(READ_NODES + serviceRules('read', 'api') + serviceRules('write', 'web'));
    expect((await read()).status).toBe(403);
    expect((await ask(agent, web.token.secret, 'POST agent/lictor/traffic', { Taps: [{ ID: '1', Destination: 'api' }] })).status).toBe(403);
    for (const query of ['status=6xx', 'outcome=good', 'path=a', 'source=*'])
      expect(await ask(agent, api.token.secret, `GET connect/tap/api?${query}`)).toMatchObject({ status: 400, text: /^Invalid tap/ });
  });
});
