import { randomUuid } from '@lictor/base';
import { type AclBindingRule, LictorError, type WriteReply } from '@lictor/protocol/internal';
import type { ServerAclConfig } from '../../../acl/config.ts';
import { refuse } from '../../../auth-methods/verifier.ts';
import type { VerifierOf } from '../../../auth-methods/verifiers.ts';
import { ACL_BINDING_RULE_DELETE, ACL_BINDING_RULE_SET } from '../../../fsm/commands/acl-auth.ts';
import { aclAuthMethodsTable, aclBindingRulesTable } from '../../../state/tables/acl.ts';
import { rowKey } from '../../../state/tables/keys.ts';
import type { StateReader } from '../../../state/types.ts';
import type { ReadEndpoints, WriteContext, WriteEndpoints } from '../../types.ts';
import { requireAuthMethods } from './auth-method.ts';
import { validateBindingRule } from './bindings.ts';

export function createBindingRuleReads(config: ServerAclConfig): ReadEndpoints {
  return {
    'ACL.BindingRuleRead': (reader, { id }, context) => {
      requireAuthMethods(config, context);
      return reader.get(aclBindingRulesTable, rowKey(id)) ?? null;
    },
    'ACL.BindingRuleList': (reader, { authMethod }, context) => {
      requireAuthMethods(config, context);
      return [
        ...(authMethod === '' ? reader.scan(aclBindingRulesTable) : reader.find(aclBindingRulesTable, 'auth-method', rowKey(authMethod))),
      ];
    },
  };
}

export function createBindingRuleWrites(config: ServerAclConfig, verifierOf: VerifierOf): WriteEndpoints {
  return {
    'ACL.BindingRuleSet': async (request, context) => {
      requireAuthMethods(config, context);
      const isCreate = request.ID === '';
      const rule = isCreate ? { ...request, ID: randomUuid(context.random) } : updatedRule(context.reader(), request);
      return writeBindingRule(rule, isCreate, verifierOf, context);
    },
    'ACL.BindingRuleDelete': async ({ id }, context) => {
      requireAuthMethods(config, context);
      if (context.reader().get(aclBindingRulesTable, rowKey(id)) === undefined) {
        throw new LictorError('not-found', 'Cannot find binding rule to delete');
      }
      const { index } = await context.propose(ACL_BINDING_RULE_DELETE, { id });
      return { index, value: undefined };
    },
  };
}

/** Validates a rule against its auth method, and writes it. @throws LictorError */
export async function writeBindingRule(
  rule: AclBindingRule,
  isCreate: boolean,
  verifierOf: VerifierOf,
  context: WriteContext,
): Promise<WriteReply<AclBindingRule>> {
  if (rule.AuthMethod === '') refuse('Invalid Binding Rule: no AuthMethod is set');
  const method = context.reader().get(aclAuthMethodsTable, rowKey(rule.AuthMethod));
  if (method === undefined) refuse(`cannot find auth method with name ${JSON.stringify(rule.AuthMethod)}`);
  validateBindingRule(rule, await verifierOf(method));
  const { index, result } = await context.propose<AclBindingRule>(ACL_BINDING_RULE_SET, { rule, isCreate, methodType: method.Type });
  return { index, value: result };
}

function updatedRule(reader: StateReader, request: AclBindingRule): AclBindingRule {
  const { ID, AuthMethod } = reader.get(aclBindingRulesTable, rowKey(request.ID)) ?? refuse(`cannot find binding rule ${request.ID}`);
  if (request.AuthMethod !== '' && request.AuthMethod !== AuthMethod) refuse('the AuthMethod field of an Binding Rule is immutable');
  return { ...request, ID, AuthMethod };
}
