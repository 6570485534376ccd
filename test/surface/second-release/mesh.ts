// A cluster with ACLs in the test's own process, and programs that join its mesh without a sidecar.
import { deepEqual, equal, match, rejects } from 'node:assert/strict';
import { once } from 'node:events';
import { type Answer, ApiError, type LictorClient } from '@lictor/sdk';
import { callerOf, join, type JoinOptions, type Mesh, type MeshCaller, MeshError, type MeshServerOptions } from '@lictor/sdk/connect';
import { type ClusterOptions, type LocalCluster, startCluster } from '@lictor/testing/cluster';

const options: ClusterOptions = { servers: 1, acl: true };
const cluster: LocalCluster = await startCluster(options);
const admin: LictorClient = cluster.agent.clientWith(cluster.managementToken);

// ACLs.
const policy = await admin.acl.policies.create({ Name: 'reader', Rules: 'key_prefix "config/" { policy = "read" }' });
const token = await admin.acl.tokens.create({ Description: 'reads the configuration', Policies: [{ ID: policy.ID }] });
const reader = cluster.agent.clientWith(token.SecretID);
await admin.kv.put('config/greeting', 'hello');
equal(Buffer.from((await reader.kv.get('config/greeting')).value?.Value ?? []).toString(), 'hello');
await rejects(reader.kv.put('config/greeting', 'bye'), (error) => error instanceof ApiError && error.status === 403);
const found: Answer<{ readonly ID: string } | undefined> = await admin.acl.policies.findByName('reader');
equal(found.value?.ID, policy.ID);

// Config entries.
const Permissions = [
  { Action: 'deny', HTTP: { PathPrefix: '/admin' } },
  { Action: 'allow', HTTP: { PathPrefix: '/' } },
];
const changes = await admin.config.apply([
  { Kind: 'service-intentions', Name: 'api', Sources: [{ Name: 'web', Permissions }] },
  { Kind: 'service-defaults', Name: 'api', Protocol: 'http' },
]);
equal(changes.length, 2);
equal((await admin.config.discoveryChain('api')).value.Protocol, 'http');
deepEqual((await admin.peering.list()).value, []);

// Two programs in the mesh.
const api: Mesh = await joinWithOwnToken('api');
const serverOptions: MeshServerOptions = { register: { Meta: { version: '2' } } };
const server = api.createServer((request, response) => {
  const caller: MeshCaller = callerOf(request);
  response.end(`hello, ${caller.service} in ${request.caller.datacenter}`);
}, serverOptions);
await once(server.listen(0, '127.0.0.1'), 'listening');
const web: Mesh = await joinWithOwnToken('web', { upstreams: ['api'] });
await web.waitFor('api', { signal: AbortSignal.timeout(60_000) });
equal(await (await web.fetch('http://api.service.consul/')).text(), 'hello, web in dc1');
const refusal = await web.fetch('http://api.service.consul/admin');
equal(refusal.status, 403);
match(await refusal.text(), /intention/i);
await rejects(web.connect('nobody'), (error) => error instanceof MeshError && error.kind === 'unavailable');

await web.close();
await api.close({ drainMs: 0 });
await cluster.stop();

async function joinWithOwnToken(service: string, more: JoinOptions = {}): Promise<Mesh> {
  const { SecretID } = await admin.acl.tokens.create({ ServiceIdentities: [{ ServiceName: service }] });
  return join(service, { client: cluster.agent.clientWith(SecretID), ...more });
}
