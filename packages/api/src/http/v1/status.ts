import { describeDiskFault } from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import * as openApi from '../openapi/operation.ts';
import { type Reply, textReply, TRUE_REPLY } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { acl, type Route } from '../routing/route.ts';
import { plainRead } from './read.ts';

const leader = plainRead('Status.Leader', {});
const peers = plainRead('Status.Peers', {});

const GET_READINESS: openApi.Operation = {
  id: 'getReadiness',
  summary: 'Succeed when this server knows a leader, has a vote and is current',
  answer: openApi.TRUE,
};

/** /v1/status. */
export const statusRoutes = [
  { method: 'GET', path: '/v1/status/leader', acl: acl.none, handle: leader },
  { method: 'GET', path: '/v1/status/peers', acl: acl.none, handle: peers },
  { method: 'GET', path: '/v1/status/lictor/ready', acl: acl.none, handle: ready, openApi: GET_READINESS },
] as const satisfies readonly Route[];

/** Answers a readiness probe. While every server is ready, any one of them can stop without ending the quorum. */
async function ready(_request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  if (!deps.config().server) return textReply(404, 'Only a server answers at this path');
  const { value } = await deps.server.call('Status.RaftStats', {});
  if (value.logFault !== undefined) return textReply(503, `This server cannot write its Raft log: ${describeDiskFault(value.logFault)}`);
  return value.isReady === true ? TRUE_REPLY : textReply(503, 'This server knows no leader, has no vote, or is catching up');
}
