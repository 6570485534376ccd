import { SECRET_FINGERPRINT } from '@lictor/pki/internal';
import { MAX_FINGERPRINTS } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import * as openApi from '../../openapi/operation.ts';
import { type Reply, valueReply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { acl, type Route } from '../../routing/route.ts';

const READ_USAGE: openApi.Operation = {
  id: 'readSecretUsage',
  summary: 'Find the agents that use a token or certificate',
  parameters: [
    openApi.query(
      'fingerprint',
      "The first 16 hex digits of the SHA-256 of a token's secret or a certificate's DER.",
      openApi.listOf(openApi.text),
    ),
  ],
  answer: openApi.named('SecretUsage'),
};

/** GET /v1/agent/lictor/secret-usage, Lictor's own endpoint. It needs acl:write, as reading the secrets of tokens does. */
export const agentSecretUsageRoutes = [
  {
    method: 'GET',
    path: '/v1/agent/lictor/secret-usage',
    acl: acl.local('acl', 'write', () => ''),
    handle: readUsage,
    openApi: READ_USAGE,
  },
] as const satisfies readonly Route[];

async function readUsage(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const fingerprints = request.query.all('fingerprint');
  if (fingerprints.length > MAX_FINGERPRINTS || !fingerprints.every((each) => SECRET_FINGERPRINT.test(each))) {
    throw badRequest(`Expected at most ${MAX_FINGERPRINTS} fingerprints of 16 lowercase hex digits each`);
  }
  return valueReply(request, await deps.surveySecretUsage(fingerprints));
}
