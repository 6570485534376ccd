import { afterAll, beforeAll, expect, it } from 'vitest';
import { type LocalCluster, startCluster } from './start-cluster.ts';

let cluster: LocalCluster;
beforeAll(async () => {
  cluster = await startCluster({ clients: 1 });
});
afterAll(() => cluster.stop());

async function checksOf(service: string): Promise<string[]> {
  const { value } = await cluster.agent.client.health.checks(service);
  return value.map(({ Node, CheckID, Status }) => `${Node} ${CheckID} ${Status}`).sort();
}

it('a service whose ID changes its letter case stays in the catalog with its check', async () => {
  const { agent } = cluster.agent.client;
  await agent.registerService({ Name: 'web', ID: 'web', Checks: [{ TTL: '1h' }, { TTL: '1h' }] });
  await agent.registerService({ Name: 'web', ID: 'Web', Check: { CheckID: 'service:Web:1', TTL: '1h' } });
  await agent.deregisterService('web');
  await expect.poll(() => checksOf('web')).toEqual(['client-1 service:Web:1 critical']);
});

it("an alias follows another node's check that has the same ID", async () => {
  const { client } = await cluster.leader();
  await client.agent.registerService({ Name: 'db', Check: { TTL: '1h', Status: 'warning' } });
  await cluster.agent.client.agent.registerService({ Name: 'db', Check: { AliasNode: 'server-1', AliasService: 'db' } });
  await expect.poll(() => checksOf('db')).toEqual(['client-1 service:db warning', 'server-1 service:db warning']);
});

it('an alias that names its own node does not follow itself', async () => {
  await cluster.agent.client.agent.registerService({ Name: 'api', Check: { AliasNode: 'Client-1', AliasService: 'api' } });
  await expect.poll(() => checksOf('api')).toEqual(['client-1 service:api passing']);
});
