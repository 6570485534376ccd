import { aclImportRequest } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { type Reply, TRUE_REPLY } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { write } from '../../request/write.ts';
import { acl, type Route } from '../../routing/route.ts';
import { plainRead } from '../read.ts';
import { readAclBody } from './common.ts';

const status = plainRead('ACL.ReplicationStatus', {});

/** The endpoints for rows that come from another cluster. */
export const aclReplicationRoutes = [
  { method: 'GET', path: '/v1/acl/replication', acl: acl.none, handle: status },
  { method: 'PUT', path: '/v1/internal/acl/import', acl: acl.server('acl', 'write'), handle: importRow },
] as const satisfies readonly Route[];

/** /v1/internal/acl/import, by which `migrate sync` writes the rows of Consul. */
async function importRow(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  await write('ACL.Import', await readAclBody(request, aclImportRequest), request, deps);
  return TRUE_REPLY;
}
