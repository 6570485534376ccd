import { randomUuid } from '@lictor/base';
import { compileFilter, type Filter, isIdentityName, POLICY_TEMPLATES } from '@lictor/mesh/internal';
import {
  type AclBindingRule,
  type AclGrants,
  type AclLink,
  type AclPolicy,
  type AclRole,
  type AclToken,
  LictorError,
  type WriteReply,
} from '@lictor/protocol/internal';
import type { ServerAclConfig } from '../../../acl/config.ts';
import { refuse, type VerifiedIdentity, type Verifier } from '../../../auth-methods/verifier.ts';
import type { VerifierOf } from '../../../auth-methods/verifiers.ts';
import { ACL_BINDING_RULE_DELETE, ACL_BINDING_RULE_SET } from '../../../fsm/commands/acl-auth.ts';
import { accountKey, aclAuthMethodsTable, aclBindingRulesTable, aclPoliciesTable, aclRolesTable } from '../../../state/tables/acl.ts';
import { rowKey } from '../../../state/tables/keys.ts';
import type { StateReader, Table } from '../../../state/types.ts';
import type { ReadEndpoints, WriteContext, WriteEndpoints } from '../../types.ts';
import { requireAuthMethods } from './auth-method.ts';
import { interpolate, within } from './interpolate.ts';

type Variables = VerifiedIdentity['variables'];

/** The policies, roles and identities that the binding rules of a method grant to one login. */
export type Bindings = AclGrants & Pick<AclToken, 'Roles'>;

/** The valid names of each bind type but `templated-policy`. */
const NAME_RULES = new Map<string, (name: string) => boolean>([
  ['service', isIdentityName],
  ['node', isIdentityName],
  ['role', (name) => /^[\w-]{1,256}$/.test(name)],
  ['policy', (name) => name.length <= 128 && /^[\w-]+(?:\/[\w-]*)?$/.test(name)],
]);

/**
 * The compiled selector of each rule. It stays valid, because rows are immutable and the method's type, which defines the selectable
 * fields, never changes.
 */
const compiledSelectors = new WeakMap<AclBindingRule, Filter>();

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

/** @throws LictorError with Consul's text */
function validateBindingRule(rule: AclBindingRule, verifier: Verifier): void {
  const { BindType, BindName, BindVars } = rule;
  const isTemplated = BindType === 'templated-policy';
  within('invalid Binding Rule: Selector is invalid', () => selectorOf(rule, verifier));
  if (BindType === '') refuse('Invalid Binding Rule: no BindType is set');
  if (BindName === '') refuse('Invalid Binding Rule: no BindName is set');
  if (!isTemplated && BindVars !== undefined)
    refuse('invalid Binding Rule: BindVars cannot be set when bind type is not templated-policy.');
  const context = 'Invalid Binding Rule: invalid BindName or BindVars';
  if (!isTemplated && !NAME_RULES.has(BindType)) refuse(`${context}: invalid Binding Rule: unknown BindType ${JSON.stringify(BindType)}`);
  const examples = new Map(verifier.variableNames.map((name) => [name, 'fake']));
  within(`${context}: failed to validate bindType "${BindType}"`, () => (isTemplated ? boundTemplate : boundName)(rule, examples));
}

/**
 * Applies all matching rules of a method. Roles and policies that do not exist are skipped. The identity's values are only ever data: they are
 * put into parsed expressions, and the resulting names are validated (CVE-2021-41803).
 * @throws LictorError when a rule yields an invalid name
 */
export function bindIdentity(
  reader: StateReader,
  method: { readonly name: string; readonly verifier: Verifier; readonly datacenter: string },
  { fields, variables }: VerifiedIdentity,
): Bindings {
  const rules = [...new Set(['', variables.get('serviceaccount.uid') ?? ''])]
    .flatMap((uid) => [...reader.find(aclBindingRulesTable, 'account', accountKey(method.name, uid))])
    .filter((rule) => selectorOf(rule, method.verifier)(fields));
  const matching = (type: string): AclBindingRule[] => rules.filter(({ BindType }) => BindType === type);
  const names = (type: string): string[] => matching(type).map((rule) => boundName(rule, variables));
  const links = <Row extends AclPolicy | AclRole>(type: string, table: Table<Row>): AclLink[] =>
    names(type)
      .flatMap((name) => [...reader.find(table, 'name', rowKey(name))])
      .map(({ ID, Name }) => ({ ID, Name }));
  return {
    Policies: links('policy', aclPoliciesTable),
    Roles: links('role', aclRolesTable),
    ServiceIdentities: names('service').map((ServiceName) => ({ ServiceName, Datacenters: [] })),
    NodeIdentities: names('node').map((NodeName) => ({ NodeName, Datacenter: method.datacenter })),
    TemplatedPolicies: matching('templated-policy').map((rule) => boundTemplate(rule, variables)),
  };
}

function selectorOf(rule: AclBindingRule, { selectors }: Verifier): Filter {
  if (rule.Selector === '') return () => true;
  const filter = compiledSelectors.get(rule) ?? compileFilter(rule.Selector, selectors);
  compiledSelectors.set(rule, filter);
  return filter;
}

function boundName({ BindType, BindName }: AclBindingRule, variables: Variables): string {
  const name = within('error interpreting template', () => interpolate(BindName, variables));
  return NAME_RULES.get(BindType)?.(name) === true ? name : refuse(`invalid bind name: ${JSON.stringify(name)}`);
}

function boundTemplate({ BindName, BindVars }: AclBindingRule, variables: Variables): AclGrants['TemplatedPolicies'][number] {
  const { TemplateID, TemplateName, Schema } =
    POLICY_TEMPLATES.get(BindName) ?? refuse(`Bind name for templated-policy bind type does not match existing template name: ${BindName}`);
  const policy = { TemplateID, TemplateName, Datacenters: [] };
  if (Schema === '') return policy;
  const name = within('failed to interpret templated policy variables', () => interpolate(BindVars?.name ?? '', variables));
  if (!isIdentityName(name)) refuse(`templated policy failed validation: invalid variable name=${JSON.stringify(name)}`);
  return { ...policy, TemplateVariables: { name } };
}
