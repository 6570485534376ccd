import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { LICTOR } from '../support/process.ts';
import { CONSUL, Machine } from './machine.ts';

describe.skipIf(CONSUL === '')("an agent in the data_dir of a real Consul's server", () => {
  it('takes over services, checks and tokens, and leaves all files as they were', async () => {
    const machine = await Machine.create('one', { server: true, bootstrap_expect: 1 });
    onTestFinished(() => machine.destroy());
    machine.configure('tokens', { acl: { enable_token_persistence: true } });
    const { agent, http, kv, catalog } = machine.api;
    const serviceIds = async (): Promise<string[]> => Object.keys(await agent.services()).sort();
    const nodeId = async (): Promise<string | undefined> => (await catalog.nodes()).value[0]?.ID;

    await machine.start(CONSUL);
    await kv.put('in-raft', 'of Consul');
    await http.write('PUT', '/v1/agent/token/replication', { Token: 'kept-secret' });
    const Checks = [
      { CheckID: 'ttl', TTL: '1h', Notes: 'reported' },
      { CheckID: 'http', HTTP: `http://${machine.address}/v1/status/leader`, Interval: '1h', Header: { 'X-A': ['b'] } },
    ];
    const Connect = { SidecarService: { Proxy: { Upstreams: [{ DestinationName: 'db', LocalBindPort: 9191 }] } } };
    await http.write('PUT', '/v1/agent/service/register', { Name: 'web', Port: 1, Tags: ['a'], Meta: { b: 'c' }, Checks, Connect });
    await agent.updateCheck('ttl', 'warning', 'nearly full');
    await agent.maintainNode(true, 'moving');
    const [services, id] = [await agent.services(), await nodeId()];
    await machine.agent.stop('SIGTERM');
    const damaged = join(machine.dataDir, 'services', 'f'.repeat(32));
    writeFileSync(damaged, '{"Token":"half-a-secret');
    const files = machine.consulFiles();

    await machine.start(LICTOR);
    expect(machine.agent.output).toContain("took over from Consul's agent (services: 2, checks: 5)");
    expect(machine.agent.output).toContain(`${damaged} is damaged`);
    expect(machine.agent.output).not.toContain('half-a-secret');
    expect(await nodeId()).toBe(id);
    expect(await agent.services()).toMatchObject({
      web: { Port: 1, Tags: ['a'], Meta: { b: 'c' } },
      'web-sidecar-proxy': {
        Port: services['web-sidecar-proxy']?.Port,
        Proxy: { Upstreams: [{ DestinationName: 'db', LocalBindPort: 9191 }] },
      },
    });
    expect(await agent.checks()).toMatchObject({
      ttl: { Status: 'warning', Output: 'nearly full', Notes: 'reported', ServiceID: 'web' },
      http: { Type: 'http', Interval: '1h0m0s' },
      _node_maintenance: { Notes: 'moving' },
    });
    // The anonymous token may register nothing, so the catalog has the service only by its own token.
    await expect.poll(async () => (await catalog.service('web')).value).toHaveLength(1);
    expect(readdirSync(join(machine.dataDir, 'lictor'))).toContain('acl-tokens.json');
    expect((await kv.get('in-raft')).value).toBeUndefined();

    // A restart takes nothing over again, and the sidecar goes with its service.
    await agent.deregisterService('web');
    await machine.agent.stop('SIGTERM');
    await machine.start(LICTOR);
    expect(await serviceIds()).toEqual([]);
    await machine.agent.stop('SIGTERM');
    expect(machine.consulFiles()).toEqual(files);

    // Consul goes on with its own state, and what it stores then is taken over again.
    rmSync(damaged);
    await machine.start(CONSUL);
    expect((await kv.get('in-raft')).value).toBeDefined();
    await agent.registerService({ Name: 'later' });
    await machine.agent.stop('SIGTERM');
    await machine.start(LICTOR);
    expect(await serviceIds()).toEqual(['later', 'web', 'web-sidecar-proxy']);
  });
});
