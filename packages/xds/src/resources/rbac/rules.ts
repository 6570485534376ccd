import { isDeepStrictEqual } from 'node:util';
import { hasPathRule, type IntentionSource, isAudited, strongestRules, tokenGuardsOf } from '@lictor/mesh/internal';
import {
  decode,
  foldName,
  type InboundSnapshot,
  type Intention,
  intentionJwtRequirement,
  type IntentionPermission,
  intentionPermission,
  type ProxySnapshot,
  WILDCARD,
} from '@lictor/protocol/internal';
import type { ProtoMessage } from '../../proto/index.ts';
import { hasToken } from './claims.ts';
import { allOf, anyOf, type Condition, escapePattern, not } from './condition.ts';
import { compileInbound } from './handshake.ts';
import { headerCondition, headerIs } from './headers.ts';
import { type CallerOrigin, callerOrigins, type RbacScope } from './origins.ts';
import { isSoundPath, pathCondition, rawPathCondition } from './paths.ts';

type Principal = ProtoMessage<'envoy.config.rbac.v3.Principal'>;
type Policy = ProtoMessage<'envoy.config.rbac.v3.Policy'>;
type Rbac = ProtoMessage<'envoy.config.rbac.v3.RBAC'>;
type FilterRules = { readonly rules: Rbac; readonly shadow_rules?: Rbac };

/**
 * Refuses paths with repeated slashes. A listener merges slashes only once a path rule exists, but connections of its previous version get
 * that rule too, and must not evade it. The path `//` is exempt, because Envoy's merging leaves it unchanged.
 */
const HAS_MERGED_SLASHES = not({ url_path: { path: { safe_regex: { regex: '.+//.*|//.+' } } } });

/** The requests of a caller that audit mode lets pass although the intentions deny them. */
type Waiver = (caller: IntentionSource) => Condition;

/** One of an intention's permissions, or the default after them. */
interface OrderedRule {
  readonly allows: boolean;
  readonly matches: Condition;
}

/**
 * Translates the intentions into RBAC rules that decide as `evaluateIntention` does. The result is always an allow list, so a caller that
 * is no service of the mesh is denied under either default. Each caller matches at most one policy: that of its name, or the one for all
 * other services of its cluster. In audit mode the shadow rules, which Envoy only reports, hold the intentions as they would be enforced.
 */
export function rbacRules({ Roots, Datacenter }: ProxySnapshot, inbound: InboundSnapshot, subject: RbacScope['subject']): FilterRules {
  const scope = { trustDomain: Roots.TrustDomain, datacenter: Datacenter, subject };
  const strict = allowList(inbound, scope);
  if (inbound.Audit === undefined && !inbound.Intentions.some(isAudited)) return { rules: strict };
  const enforced = { ...inbound, Intentions: inbound.Intentions.filter((intention) => !isAudited(intention)) };
  return { rules: allowList(enforced, scope, inbound.Audit && waiverOf(inbound, scope)), shadow_rules: strict };
}

function allowList(rules: InboundSnapshot, scope: RbacScope, waived: Waiver = () => false): Rbac {
  const policies = callerOrigins(rules, scope).flatMap((origin) => policiesOf(origin, rules, scope, waived));
  return { action: 'ALLOW', policies: Object.fromEntries(policies) };
}

function waiverOf(inbound: InboundSnapshot, { subject }: RbacScope): Waiver {
  const compiled = compileInbound(inbound);
  const hasTokens = tokenGuardsOf(inbound.Intentions).map(({ requests, token }) =>
    anyOf(not(orderedRuleOf(requests, subject).matches), hasToken(token)),
  );
  const forRequests = allOf(readablePaths(inbound, subject), ...hasTokens);
  return (caller) => {
    const { verdict, layer } = compiled.decide(caller);
    return layer === 'L7' && subject !== 'connections' ? forRequests : verdict === 'allow';
  };
}

function readablePaths({ Intentions }: InboundSnapshot, subject: RbacScope['subject']): Condition {
  if (subject === 'connections' || subject === 'raw-requests' || !Intentions.some(hasPathRule)) return true;
  return allOf(isSoundPath(subject === 'requests-with-escaped-slashes'), HAS_MERGED_SLASHES);
}

function policiesOf(origin: CallerOrigin, rules: InboundSnapshot, { subject }: RbacScope, waived: Waiver): [string, Policy][] {
  const ofOrigin = rules.Intentions.filter(({ SourcePeer = '' }) => foldName(SourcePeer) === origin.peer);
  const bySource = Map.groupBy(ofOrigin, ({ SourceName }) => foldName(SourceName));
  const wildcards = bySource.get(WILDCARD) ?? [];
  const isReadable = readablePaths(rules, subject);
  const allowedBy = (intentions: readonly Intention[]): Condition =>
    allOf(...strongestRules(intentions).map((intention) => conditionOf(intention, rules.DefaultAllow, subject, isReadable)));

  const forOthers = anyOf(
    waived({ name: WILDCARD, peer: origin.peer }),
    wildcards.length === 0 ? rules.DefaultAllow : allowedBy(wildcards),
  );
  const exceptions = [...bySource]
    .map(([name, own]) => ({
      name,
      caller: origin.service(`(?i:${escapePattern(name)})`),
      allowed: anyOf(waived({ name, peer: origin.peer }), allowedBy([...own, ...wildcards])),
    }))
    .filter(({ name, allowed }) => name !== WILDCARD && !isDeepStrictEqual(allowed, forOthers));
  const others = { and_ids: { ids: [origin.service(), ...exceptions.map(({ caller }) => ({ not_id: caller }))] } };
  const guarded = (caller: Principal): Principal =>
    origin.guards.length === 0 ? caller : { and_ids: { ids: [...origin.guards, caller] } };
  const prefix = origin.peer === '' ? 'from' : `peer ${origin.peer}: from`;
  return [...exceptions, { name: WILDCARD, caller: others, allowed: forOthers }].flatMap(({ name, caller, allowed }): [string, Policy][] =>
    allowed === false
      ? []
      : [[`${prefix} ${name}`, { principals: [guarded(caller)], permissions: [allowed === true ? { any: true } : allowed] }]],
  );
}

function conditionOf(intention: Intention, defaultAllow: boolean, subject: RbacScope['subject'], isReadable: Condition): Condition {
  const { Action, Permissions = [], JWT } = intention;
  const needsToken = (JWT?.Providers?.length ?? 0) > 0;
  if (Permissions.length === 0 && !needsToken) return Action === 'allow';
  if (subject === 'connections') return false;
  // Decoding fills in the fields that JSON omits when they are empty.
  const rules = Permissions.map((permission) => orderedRuleOf(decode(intentionPermission, permission), subject));
  const last = { allows: rules.length === 0 ? Action === 'allow' : defaultAllow, matches: true };
  return allOf(firstMatchAllows([...rules, last]), isReadable, !needsToken || hasToken(decode(intentionJwtRequirement, JWT)));
}

function orderedRuleOf({ Action, HTTP, JWT }: IntentionPermission, subject: RbacScope['subject']): OrderedRule {
  const allows = Action === 'allow';
  const methods = (HTTP?.Methods ?? []).map((exact) => headerIs(':method', { exact, ignore_case: !allows }));
  const matches = allOf(
    methods.length === 0 || anyOf(...methods),
    HTTP === undefined ||
      (subject === 'raw-requests' ? rawPathCondition(HTTP) : pathCondition(HTTP, !allows, subject === 'requests-with-escaped-slashes')),
    ...(HTTP?.Header ?? []).map((header) => headerCondition(header, !allows)),
    !JWT?.Providers.length || hasToken(JWT),
  );
  return { allows, matches };
}

/**
 * The condition that the first matching rule allows. Splitting the list in halves keeps the condition small and shallow, and Envoy refuses
 * messages that are nested 100 levels deep.
 */
function firstMatchAllows(rules: readonly OrderedRule[]): Condition {
  if (rules.length === 1) return rules[0]!.allows && rules[0]!.matches;
  const earlier = rules.slice(0, rules.length / 2);
  const isDenied = anyOf(...earlier.map(({ allows, matches }) => !allows && matches));
  return anyOf(firstMatchAllows(earlier), allOf(not(isDenied), firstMatchAllows(rules.slice(earlier.length))));
}
