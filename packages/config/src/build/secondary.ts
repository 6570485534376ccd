import type { RuntimeConfig } from '../runtime-config.ts';

/**
 * Says what a secondary datacenter takes from its primary. Consul's secondaries inherit the CA, the intentions and the config entries, so
 * an operator who expects the same would believe that services are protected which are not.
 */
export function warnOfSecondary(config: RuntimeConfig): readonly string[] {
  const { datacenter, primaryDatacenter: primary } = config;
  if (primary === datacenter) return [];
  return [
    `primary_datacenter is "${primary}". Shared with ${datacenter}: ${describeShared(config)}. ` +
      `Not shared, unlike in Consul: the mesh's CA, intentions and all other config entries. ` +
      `So ${datacenter} allows calls that ${primary} denies, unless its own intentions or its default policy deny them too. ` +
      'To connect the services of both datacenters, use cluster peering (lictor peering generate-token).',
  ];
}

function describeShared({ aclEnabled, aclOptions, server, primaryDatacenter }: RuntimeConfig): string {
  if (!aclEnabled) return 'nothing, because ACLs are off';
  // Only the servers know whether tokens are replicated.
  if (!server) return 'ACL policies, roles and global tokens';
  if (aclOptions.replicatesTokens) return 'ACL policies, roles and global tokens, which are replicated';
  return `ACL policies and roles, which are replicated, and global tokens, which are looked up in ${primaryDatacenter}`;
}
