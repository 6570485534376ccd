import { createServer } from 'node:http';
import { silentLogger } from '@lictor/base';
import { createClient } from '@lictor/sdk';
import { join } from '@lictor/sdk/connect';
import { describe, expect, it } from 'vitest';
import { serviceRules } from '../acl/testing/harness.ts';
import { closed, echoes, get, listen, startPrograms } from './testing/harness.ts';

describe('a program', () => {
  it('cannot join as another service, nor at an agent without snapshots', async () => {
    const { web, agent } = await startPrograms();
    await expect(join('api', { client: agent.clientWith(web.token.secret) })).rejects.toMatchObject({ status: 403 });
    const port = await listen(createServer((_, response) => response.writeHead(404).end()));
    await using client = createClient({ address: `127.0.0.1:${port}` });
    await expect(join('web', { client })).rejects.toMatchObject({ kind: 'unsupported' });
  });

  it('asks again while the servers are not ready', async () => {
    const statuses = [500, 500, 403];
    const port = await listen(createServer((_, response) => response.writeHead(statuses.shift() ?? 400).end()));
    await using client = createClient({ address: `127.0.0.1:${port}` });
    await expect(join('web', { client })).rejects.toMatchObject({ status: 403 });
  });

  it.each(['web', 'api'] as const)('has no connections while the token of %s lacks service:write', async (name) => {
    const programs = await startPrograms();
    const { web, api, serve, cluster, warnings } = programs;
    await serve(api.createTlsServer((socket) => socket.pipe(socket)));
    const connects = () => web.connect('api').then(echoes, () => false);
    const socket = await web.connect('api');
    expect(await echoes(socket)).toBe(true);
    await Promise.all([closed(socket), programs[name].token.setRules(`service "${name}" { policy = "deny" }`)]);
    expect(await connects()).toBe(false);
    expect(warnings).toContain('the ACL token is refused: no connections until it has service:write');
    await programs[name].token.setRules(serviceRules('read', name));
    await cluster.clock.advance(3000);
    await expect.poll(connects).toBe(true);
  });

  it('joins and serves although it cannot use the TLS settings of the mesh entry', async () => {
    const { api, serve, agent, warnings } = await startPrograms('http');
    await agent.client.config.set({ Kind: 'mesh', TLS: { Incoming: { TLSMinVersion: 'TLSv1_0', TLSMaxVersion: 'TLSv1_1' } } });
    await expect.poll(() => warnings).toContain('failed to use new TLS settings, keeping the former');
    await serve(api.createServer((_, response) => response.end('up')));
    await using late = await join('web', { client: agent.client, logger: silentLogger });
    expect(await get(late)).toBe('200 up');
  });

  it('keeps its connections through an outage of the servers, even with down_policy = deny', async () => {
    const hcl = 'acl { down_policy = "deny" token_ttl = "2s" }';
    const { web, api, serve, leader, agent, cluster, warnings } = await startPrograms('tcp', { clients: 1, hcl });
    await serve(api.createTlsServer((socket) => socket.pipe(socket)));
    const socket = await web.connect('api');
    await leader.kill();
    await expect.poll(() => cluster.clock.advance(5000).then(() => warnings)).toContain('Watch errored');
    await cluster.clock.advance(20_000);
    await expect(agent.clientWith(web.token.secret).agent.self()).rejects.toMatchObject({ status: 403, code: 'acl-outage' });
    expect([await echoes(socket), await web.connect('api').then(echoes)]).toEqual([true, true]);
  });

  it('learns the rule that denies it, from connect, from fetch and in its log', async () => {
    const { web, api, serve, intend, warnings } = await startPrograms();
    await serve(api.createServer((_, response) => response.setHeader('connection', 'close').end('up')));
    expect(await get(web)).toBe('200 up');
    await intend({ Action: 'deny' });
    await expect.poll(() => get(web)).toMatch(/^403 RBAC: access denied: refused by api at .*default\/web => default\/api/);
    await expect(web.connect('api')).rejects.toMatchObject({ kind: 'denied', message: expect.stringContaining('web => default/api') });
    expect(warnings).toContain('connection denied');
  });

  it('goes on while its agent is away, and follows the rules again afterwards', async () => {
    const { web, api, serve, agent, cluster, intend, warnings } = await startPrograms('http', { clients: 1 });
    await serve(api.createServer((_, response) => response.setHeader('connection', 'close').end('up')));
    await agent.kill();
    await expect.poll(() => warnings).toContain('Watch errored');
    await intend({ Action: 'deny' });
    expect(await get(web)).toBe('200 up');
    await agent.start();
    await expect.poll(() => cluster.clock.advance(1000).then(() => get(web))).toMatch(/^403 /);
  });
});
