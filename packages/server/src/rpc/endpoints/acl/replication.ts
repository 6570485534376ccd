import type { AclLeader } from '../../../acl/leader.ts';
import { listReplicas, readReplicas } from '../../../acl/replication/changes.ts';
import { requireReachedIndex } from '../../../replication/batches.ts';
import type { AsyncReadEndpoints, ReadEndpoints } from '../../types.ts';

/** The reads by which secondary datacenters replicate ACLs from the primary. */
export const aclReplicationReads = {
  'ACL.ReplicaList': (reader, { hasTokens, knownIndex }) => {
    requireReachedIndex(reader, knownIndex);
    return listReplicas(reader, hasTokens);
  },
  'ACL.ReplicaRead': (reader, { kind, ids }) => readReplicas(reader, kind, ids),
} satisfies ReadEndpoints;

export function createAclReplicationAsyncReads(acl: AclLeader) {
  return {
    'ACL.ReplicationStatus': (_request, context) => Promise.resolve({ index: context.reader().appliedIndex, value: acl.replicationStatus }),
  } satisfies AsyncReadEndpoints;
}
