import { aclAuthMethod, aclBindingRule, schema } from '@lictor/protocol/internal';
import { aclAuthMethodsTable, aclBindingRulesTable, aclTokensTable } from '../../state/tables/acl.ts';
import { rowKey } from '../../state/tables/keys.ts';
import { CommandFailure, type CommandHandlers, nonThrowingHandler } from '../command.ts';
import { removeToken } from './acl.ts';

export const ACL_AUTH_METHOD_SET = 'acl.auth-method.set';
export const ACL_AUTH_METHOD_DELETE = 'acl.auth-method.delete';
export const ACL_BINDING_RULE_SET = 'acl.binding-rule.set';
export const ACL_BINDING_RULE_DELETE = 'acl.binding-rule.delete';

export const IMMUTABLE_METHOD_TYPE = 'the Type field of an Auth Method is immutable';

const { boolean, guard, object, string } = schema;
const deleteBody = object({ name: string(), isPrimary: boolean() });
/** The body of `acl.binding-rule.set`. `methodType` is the type of auth method for which the rule was validated. */
const ruleBody = object({ rule: aclBindingRule, isCreate: boolean(), methodType: string() });

export const aclAuthCommands = {
  [ACL_AUTH_METHOD_SET]: nonThrowingHandler(ACL_AUTH_METHOD_SET, guard(aclAuthMethod), (txn, method) => {
    const { Type } = txn.get(aclAuthMethodsTable, rowKey(method.Name)) ?? method;
    return Type === method.Type ? txn.put(aclAuthMethodsTable, method) : new CommandFailure('rejected', IMMUTABLE_METHOD_TYPE);
  }),
  [ACL_AUTH_METHOD_DELETE]: nonThrowingHandler(ACL_AUTH_METHOD_DELETE, guard(deleteBody), (txn, { name, isPrimary }) => {
    const key = rowKey(name);
    const rules = [...txn.find(aclBindingRulesTable, 'auth-method', key)];
    const tokens = [...txn.find(aclTokensTable, 'auth-method', key)];
    for (const { ID } of rules) txn.remove(aclBindingRulesTable, rowKey(ID));
    // Global tokens in a secondary datacenter come from the primary's method of the same name.
    for (const { AccessorID, Local } of tokens) if (Local || isPrimary) removeToken(txn, AccessorID);
    txn.remove(aclAuthMethodsTable, key);
  }),
  [ACL_BINDING_RULE_SET]: nonThrowingHandler(ACL_BINDING_RULE_SET, guard(ruleBody), (txn, { rule, isCreate, methodType }) => {
    if (txn.get(aclAuthMethodsTable, rowKey(rule.AuthMethod))?.Type !== methodType) {
      return new CommandFailure('rejected', `cannot find auth method with name ${JSON.stringify(rule.AuthMethod)}`);
    }
    if (!isCreate && txn.get(aclBindingRulesTable, rowKey(rule.ID)) === undefined) {
      return new CommandFailure('rejected', `cannot find binding rule ${rule.ID}`);
    }
    return txn.put(aclBindingRulesTable, rule);
  }),
  [ACL_BINDING_RULE_DELETE]: nonThrowingHandler(ACL_BINDING_RULE_DELETE, guard(object({ id: string() })), (txn, { id }) => {
    txn.remove(aclBindingRulesTable, rowKey(id));
  }),
} satisfies CommandHandlers;
