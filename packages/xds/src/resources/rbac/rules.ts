import { isDeepStrictEqual } from 'node:util';
import { hasPathRule, strongestRules } from '@lictor/mesh';
import {
  decode,
  foldName,
  type InboundSnapshot,
  type Intention,
  type IntentionPermission,
  intentionJwtRequirement,
  intentionPermission,
  WILDCARD,
} from '@lictor/protocol';
import type { ProtoMessage } from '../../proto/index.ts';
import { hasToken } from './claims.ts';
import { allOf, anyOf, type Condition, escapePattern, not } from './condition.ts';
import { headerCondition, headerIs } from './headers.ts';
import { type CallerOrigin, callerOrigins, type RbacScope } from './origins.ts';
import { IS_SOUND_PATH, pathCondition, rawPathCondition } from './paths.ts';

type Principal = ProtoMessage<'envoy.config.rbac.v3.Principal'>;
type Policy = ProtoMessage<'envoy.config.rbac.v3.Policy'>;

/** One of an intention's permissions, or the default after them. */
interface Step {
  readonly allows: boolean;
  readonly matches: Condition;
}

/**
 * Says in Envoy's terms what `evaluateIntention` decides. The result is always a list of what is allowed, so a caller that is no service of the
 * mesh is denied under either default. Each caller falls under at most one policy: that of its name, or the one for all others
 * of its cluster.
 */
export function rbacRules(rules: InboundSnapshot, scope: RbacScope): ProtoMessage<'envoy.config.rbac.v3.RBAC'> {
  const policies = callerOrigins(rules, scope).flatMap((origin) => policiesOf(origin, rules, scope));
  return { action: 'ALLOW', policies: Object.fromEntries(policies) };
}

function policiesOf(origin: CallerOrigin, rules: InboundSnapshot, { subject }: RbacScope): [string, Policy][] {
  const ofOrigin = rules.Intentions.filter(({ SourcePeer = '' }) => foldName(SourcePeer) === origin.peer);
  const bySource = Map.groupBy(ofOrigin, ({ SourceName }) => foldName(SourceName));
  const wildcards = bySource.get(WILDCARD) ?? [];
  const isReadable = subject !== 'requests' || !rules.Intentions.some(hasPathRule) || IS_SOUND_PATH;
  const allowedBy = (intentions: readonly Intention[]): Condition =>
    allOf(...strongestRules(intentions).map((intention) => conditionOf(intention, rules.DefaultAllow, subject, isReadable)));

  const forOthers = wildcards.length === 0 ? rules.DefaultAllow : allowedBy(wildcards);
  const exceptions = [...bySource]
    .map(([name, own]) => ({
      name,
      caller: origin.service(`(?i:${escapePattern(name)})`),
      allowed: allowedBy([...own, ...wildcards]),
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
  const steps = Permissions.map((permission) => stepOf(decode(intentionPermission, permission), subject));
  const last = { allows: steps.length === 0 ? Action === 'allow' : defaultAllow, matches: true };
  return allOf(firstMatchAllows([...steps, last]), isReadable, !needsToken || hasToken(decode(intentionJwtRequirement, JWT)));
}

function stepOf({ Action, HTTP, JWT }: IntentionPermission, subject: RbacScope['subject']): Step {
  const allows = Action === 'allow';
  const methods = (HTTP?.Methods ?? []).map((exact) => headerIs(':method', { exact, ignore_case: !allows }));
  const matches = allOf(
    methods.length === 0 || anyOf(...methods),
    HTTP === undefined || (subject === 'requests' ? pathCondition(HTTP, !allows) : rawPathCondition(HTTP)),
    ...(HTTP?.Header ?? []).map((header) => headerCondition(header, !allows)),
    JWT === undefined || hasToken(JWT),
  );
  return { allows, matches };
}

/** Halving keeps the result both small and shallow. Envoy refuses messages that are nested 100 levels deep. */
function firstMatchAllows(steps: readonly Step[]): Condition {
  if (steps.length === 1) return steps[0]!.allows && steps[0]!.matches;
  const earlier = steps.slice(0, steps.length / 2);
  const isDenied = anyOf(...earlier.map(({ allows, matches }) => !allows && matches));
  return anyOf(firstMatchAllows(earlier), allOf(not(isDenied), firstMatchAllows(steps.slice(earlier.length))));
}
