import { compileFilter, type Filter, isIdentityName, POLICY_TEMPLATES } from '@lictor/mesh/internal';
import type { AclBindingRule, AclGrants, AclLink, AclPolicy, AclRole, AclToken } from '@lictor/protocol/internal';
import { refuse, type VerifiedIdentity, type Verifier } from '../../../auth-methods/verifier.ts';
import { accountKey, aclBindingRulesTable, aclPoliciesTable, aclRolesTable } from '../../../state/tables/acl.ts';
import { rowKey } from '../../../state/tables/keys.ts';
import type { StateReader, Table } from '../../../state/types.ts';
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

/** @throws LictorError with Consul's text */
export function validateBindingRule(rule: AclBindingRule, verifier: Verifier): void {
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
