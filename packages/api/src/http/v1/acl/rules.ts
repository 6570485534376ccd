import { translateLegacyRules } from '@lictor/mesh/internal';
import { InputError } from '@lictor/protocol/internal';
import { badRequest } from '../../errors.ts';
import { type Reply, textReply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { readBody } from '../../request/body.ts';
import { acl, type Route } from '../../routing/route.ts';

/** /v1/acl/rules. */
export const aclRulesRoutes = [
  { method: 'POST', path: '/v1/acl/rules/translate', acl: acl.local('acl', 'read', () => ''), handle: translate, isRead: true },
] as const satisfies readonly Route[];

const MAX_RULES_BYTES = 512 * 1024;

async function translate(request: ApiRequest): Promise<Reply> {
  const rules = await readBody(request.message, MAX_RULES_BYTES, () => `Request body too large, max size: ${MAX_RULES_BYTES} bytes.`);
  try {
    return textReply(200, translateLegacyRules(rules.toString()));
  } catch (error) {
    throw error instanceof InputError ? badRequest(`Failed to parse ACL rules: ${error.detail}`) : error;
  }
}
