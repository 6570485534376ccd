import type { ClusterServer } from '../../cluster/support/server.ts';
import type { Release } from '../../surface/lists.ts';

/** Reads that call every read method of the servers, with most of their parameters. They find what `writeEveryKind` wrote in `step`. */
function readsOf(step: number): readonly string[] {
  const node = `external-${step}`;
  const instances = 'tag=a&node-meta=external-node:true&near=_agent&merge-central-config';
  return [
    '/v1/catalog/datacenters',
    `/v1/catalog/nodes?near=_agent&filter=Node==%22${node}%22`,
    '/v1/catalog/services?node-meta=external-node:true',
    `/v1/catalog/service/db?${instances}`,
    '/v1/catalog/connect/db?cached',
    `/v1/catalog/node/${node}`,
    `/v1/catalog/node-services/${node}?merge-central-config`,
    '/v1/catalog/gateway-services/edge',
    `/v1/health/service/db?passing&${instances}`,
    '/v1/health/connect/db?cached',
    '/v1/health/ingress/db',
    '/v1/health/checks/db?near=_agent',
    `/v1/health/node/${node}?filter=Name==c`,
    '/v1/health/state/any?near=_agent',
    '/v1/coordinate/datacenters',
    '/v1/coordinate/nodes',
    '/v1/kv/kinds/?recurse',
    '/v1/kv/kinds/?keys&separator=/',
    `/v1/kv/kinds/txn-${step}`,
    '/v1/session/list',
    `/v1/session/node/${node}`,
    '/v1/config/service-defaults?filter=Protocol==http',
    `/v1/config/service-defaults/shop-${step}`,
    '/v1/connect/intentions?filter=SourceName==web',
    '/v1/connect/intentions/match?by=destination&name=billing&name=db',
    '/v1/connect/intentions/check?source=web&destination=billing',
    '/v1/connect/intentions/exact?source=Web&destination=billing',
    '/v1/connect/ca/roots',
    '/v1/connect/ca/configuration',
    '/v1/agent/connect/ca/leaf/web',
    '/v1/query',
    `/v1/query/Nearest-${step}/execute?near=_agent&limit=3`,
    `/v1/query/near-${step}-db/explain`,
    '/v1/operator/raft/configuration',
    '/v1/operator/autopilot/configuration',
    '/v1/operator/autopilot/state',
    '/v1/operator/usage',
    '/v1/status/peers',
    '/v1/snapshot',
  ];
}

/** Reads of the kinds that came with 59c8247d. */
function laterReadsOf(step: number): readonly string[] {
  return [
    '/v1/acl/token/self',
    '/v1/acl/tokens?servicename=db',
    `/v1/acl/policy/name/step-${step}`,
    `/v1/acl/role/name/step-${step}`,
    '/v1/acl/auth-methods',
    '/v1/acl/binding-rules?authmethod=ci',
    '/v1/acl/replication',
    `/v1/discovery-chain/shop-${step}`,
    `/v1/peering/step-${step}`,
    '/v1/peerings',
    '/v1/exported-services',
    '/v1/connect/traffic',
    '/v1/internal/ui/services',
    '/v1/internal/ui/nodes',
  ];
}

/** Makes every kind of read that a release knows, through one agent. @throws when one is refused */
export async function readEveryKind(agent: ClusterServer, step: number, release: Release): Promise<void> {
  for (const path of [...readsOf(step), ...(release === 'e472a30' ? [] : laterReadsOf(step))]) {
    const response = await agent.fetch(path);
    const body = await response.arrayBuffer();
    if (!response.ok) throw new Error(`${agent.name} GET ${path}: ${response.status} ${Buffer.from(body).toString()}`);
  }
}
