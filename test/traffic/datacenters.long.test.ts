import type { ProxySnapshot, ProxySnapshotRequest } from '@lictor/protocol/internal';
import { createClient } from '@lictor/sdk';
import { expect, it, onTestFinished } from 'vitest';
import { TestAgent } from '../support/agent.ts';

const WAN = { Address: '127.0.0.2', Port: 2 };
const AT_WAN = [{ Host: WAN.Address, Port: WAN.Port, Datacenter: 'dc2' }];

async function start(datacenter: string) {
  const agent = await (await TestAgent.create()).start('-dev', `-datacenter=${datacenter}`, '-hcl=translate_wan_addrs = true');
  onTestFinished(() => agent.stop());
  const client = createClient({ address: `127.0.0.1:${agent.ports.http}` });
  onTestFinished(() => client.close());
  const place = { Address: '127.0.0.1', Port: 1, TaggedAddresses: { wan: WAN } };
  await client.agent.registerService({ ...place, Kind: 'mesh-gateway', Name: 'gateway' });
  await client.agent.registerService({ ...place, Name: 'api', Connect: { Native: true } });
  return { agent, client };
}

it('snapshots have the instances and the mesh gateways of another datacenter at their WAN addresses, and its traffic can be read', async () => {
  const [{ agent, client }, other] = await Promise.all([start('dc1'), start('dc2')]);
  await agent.lictor('join', '-wan', `127.0.0.1:${other.agent.ports['serf-wan']}`);
  await expect.poll(() => agent.json('/v1/catalog/services?dc=dc2')).toHaveProperty('api');
  const snapshot = async (request: Partial<ProxySnapshotRequest>): Promise<ProxySnapshot | undefined> => {
    for await (const first of client.agent.proxySnapshots({ ProxyID: '', Service: '', Upstreams: [], ...request })) return first;
    return undefined;
  };
  await expect
    .poll(async () => (await snapshot({ ProxyID: 'gateway' }))?.Gateway?.Passthroughs.at(-1))
    .toMatchObject({ Endpoints: AT_WAN });
  const web = await snapshot({ Service: 'web', Upstreams: [{ Name: 'api', Datacenter: 'dc2', IsQuery: false }] });
  expect(web?.Upstreams['service/dc2/api']?.Endpoints).toMatchObject({ 'api.default.default.dc2': AT_WAN });
  await other.agent.json('/v1/agent/lictor/traffic', { method: 'POST', body: '{"Edges":[{"Source":"web","Destination":"api"}]}' });
  await expect.poll(async () => (await client.connect.traffic({ datacenter: 'dc2' })).value.Edges).toHaveLength(1);
  expect((await client.connect.traffic()).value.Edges).toEqual([]);
});
