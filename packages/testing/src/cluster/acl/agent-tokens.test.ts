import { randomUUID } from 'node:crypto';
import { Resolver } from 'node:dns/promises';
import { freePort } from '@lictor/base/system';
import { describe, expect, it } from 'vitest';
import { ask, READ_NODES, serviceRules, startAclCluster } from './testing/harness.ts';

describe("the agent's tokens", () => {
  it('register the definitions of files as soon as they are set or exist', async () => {
    const SecretID = randomUUID();
    const hcl = `service { name = "web" port = 1 connect { sidecar_service { check { ttl = "1h" } } } }
      check { name = "disk" ttl = "1h" token = "${SecretID}" }`;
    const { cluster, agent, manage, createToken } = await startAclCluster({ clients: 0, hcl });
    const { secret } = await createToken(serviceRules('write', 'web', 'web-sidecar-proxy'));
    expect(await manage('GET catalog/services')).not.toContain('web');
    await manage('PUT agent/token/config_file_service_registration', { Token: secret });
    await expect.poll(() => manage('GET catalog/services')).toContain('web-sidecar-proxy');
    expect(await manage(`GET health/node/${agent.name}`)).not.toContain('disk');
    await createToken(`node "${agent.name}" { policy = "write" }`, { SecretID });
    await cluster.clock.advance(2000);
    await expect.poll(() => manage(`GET health/node/${agent.name}`)).toContain('disk');
  });

  it("deregister a service whose token is gone, with only the node's identity", async () => {
    const { agent, manage, createToken } = await startAclCluster();
    const own = await createToken('', { NodeIdentities: [{ NodeName: agent.name, Datacenter: 'dc1' }] });
    await manage('PUT agent/token/agent', { Token: own.secret }, agent);
    const web = await createToken(serviceRules('write', 'web'));
    await agent.clientWith(web.secret).agent.registerService({ Name: 'web' });
    await expect.poll(() => manage('GET catalog/services')).toContain('web');
    await web.remove();
    await agent.client.agent.deregisterService('web');
    await expect.poll(() => manage('GET catalog/services')).not.toContain('web');
  });

  it('let an alias check read with a default token from the API', async () => {
    const { agent, leader, manage, createToken } = await startAclCluster();
    const { secret } = await createToken('node_prefix "" { policy = "write" }');
    await manage('PUT agent/token/default', { Token: secret }, agent);
    await ask(agent, '', 'PUT agent/check/register', { Name: 'alias', AliasNode: leader.name });
    await expect.poll(() => manage('GET agent/checks', undefined, agent)).toContain('All checks passing');
  });

  it.each([false, true])('decide what DNS shows, with use_cache = %s', async (usesCache) => {
    const port = await freePort();
    const { manage, createToken } = await startAclCluster({
      clients: 0,
      hcl: `ports { dns = ${port} } dns_config { use_cache = ${usesCache} }`,
    });
    await manage('PUT catalog/register', { Node: 'n', Address: '127.0.0.1', Service: { Service: 'web' } });
    await manage('POST query', { Name: 'web', Service: { Service: 'web' } });
    const resolver = new Resolver();
    resolver.setServers([`127.0.0.1:${port}`]);
    const names = ['web.service.consul', 'web.query.consul', 'n.node.consul'];
    const counts = () => Promise.all(names.map(async (name) => (await resolver.resolve4(name).catch(() => [])).length));
    expect(await counts()).toEqual([0, 0, 0]);
    const token = await createToken(serviceRules('read', 'web') + READ_NODES);
    await manage('PUT agent/token/dns', { Token: token.secret });
    await expect.poll(counts).toEqual([1, 1, 1]);
    await token.setRules(READ_NODES);
    await expect.poll(counts).toEqual([0, 0, 1]);
    await token.remove();
    await expect.poll(counts).toEqual([0, 0, 0]);
  });

  it('include a stored recovery token, which works after a restart without servers', async () => {
    const { agent, leader, manage } = await startAclCluster({ hcl: 'acl { enable_token_persistence = true }' });
    await manage('PUT agent/token/agent_recovery', { Token: 'rescue' }, agent);
    await Promise.all([leader.kill(), agent.kill()]);
    await agent.start();
    expect((await ask(agent, 'rescue', 'GET agent/members')).text).toContain(agent.name);
    expect((await ask(agent, 'rescue', 'PUT agent/token/agent', { Token: 'new' })).status).toBe(200);
    expect((await ask(agent, 'rescue', 'PUT agent/service/register', { Name: 'web' })).status).toBe(403);
  });
});
