import { messageOf } from '@lictor/base';
import { type AuditScope, decode, foldName, type Intention, intentionJwtRequirement, WILDCARD } from '@lictor/protocol/internal';
import type { CanonicalRequest } from '../canonical-request/canonical-request.ts';
import { asAudited, isAudited, type TokenGuard, tokenGuardsOf, waiveDenial } from './audit.ts';
import { type Decision, describeIntention, type IntentionSource, ruleIdOf, type Verdict } from './decision.ts';
import { permissionMatcher, satisfiesJwt } from './permission.ts';
import { sortIntentions } from './precedence.ts';

/**
 * The reasons for default decisions, with Consul's messages: the default comes from `default_intention_policy` or from the ACL default
 * policy.
 */
export const DEFAULT_REASONS = {
  'intention-policy': 'Default intention policy',
  acl: 'Default behavior configured by ACLs',
} as const;

export interface DefaultPolicy {
  /** The verdict when no intention matches. */
  readonly defaultVerdict: Verdict;
  /** The setting from which the default verdict comes. It affects only the reason. Default: `intention-policy`. */
  readonly defaultOrigin?: keyof typeof DEFAULT_REASONS;
  /** The config entry that has put the destination into audit mode. Default: none, so denials are enforced. */
  readonly audit?: AuditScope | undefined;
}

export interface EvaluationInput extends DefaultPolicy {
  readonly source: IntentionSource;
  readonly destination: string;
  /** The intentions in any order. Those for other destinations are ignored. */
  readonly intentions: readonly Intention[];
  /** The HTTP request. Without one, the decision is for an L4 connection, and rules with L7 permissions deny. */
  readonly request?: CanonicalRequest;
}

/**
 * Decides whether `source` may connect to `destination`. Only the rule with the highest precedence counts, or the default when there is
 * none. Names that differ only by case are equal. Errors deny. This is the reference implementation; `compileIntentions` is the fast one.
 */
export function evaluateIntention(input: EvaluationInput): Decision {
  const pair = { peer: foldName(input.source.peer ?? ''), source: foldName(input.source.name), destination: foldName(input.destination) };
  const ofDestination = input.intentions.filter(({ DestinationName }) => covers(DestinationName, pair.destination));
  const rules = ofDestination.filter(
    ({ SourceName, SourcePeer = '' }) => foldName(SourcePeer) === pair.peer && covers(SourceName, pair.source),
  );
  return decideForPair(rules, input.audit === undefined ? [] : tokenGuardsOf(ofDestination), input);
}

function covers(ruleName: string, foldedName: string): boolean {
  return ruleName === WILDCARD || foldName(ruleName) === foldedName;
}

/**
 * Decides by all rules that apply to one pair of services. The verdict ignores audited rules, so adding one never changes what passes.
 * @param guards the destination's JWT requirements, which are needed only while it is in audit mode
 */
export function decideForPair(rules: readonly Intention[], guards: readonly TokenGuard[], context: DecisionContext): Decision {
  const enforced = rules.filter((rule) => !isAudited(rule));
  const decision = decideByStrictest(strongestRules(enforced), context);
  if (decision.verdict === 'deny') return context.audit === undefined ? decision : waiveDenial(decision, guards, context.request);
  if (enforced.length === rules.length) return decision;
  const shadow = decideByStrictest(strongestRules(rules), context);
  return shadow.verdict === 'deny' ? asAudited(shadow) : decision;
}

/**
 * Returns the rules with the highest precedence among those for one pair. There are several only when names differ by case: Consul's config
 * entries allow such sources, and so did earlier versions.
 */
export function strongestRules(rules: readonly Intention[]): readonly Intention[] {
  if (rules.length < 2) return rules;
  const sorted = sortIntentions(rules);
  return sorted.filter(({ Precedence }) => Precedence === sorted[0]?.Precedence);
}

/** Decides by rules of equal precedence: denies when any of them denies. An error comes first, because audit mode must not waive it. */
function decideByStrictest(rules: readonly Intention[], context: DecisionContext): Decision {
  const decisions = rules.map((rule) => decide(rule, context));
  return (
    decisions.find(({ layer }) => layer === 'error') ??
    decisions.find(({ verdict }) => verdict === 'deny') ??
    decisions[0] ??
    decide(undefined, context)
  );
}

export interface DecisionContext extends DefaultPolicy {
  readonly source: IntentionSource;
  readonly destination: string;
  readonly request?: CanonicalRequest;
}

/** Decides by one rule, or by the default without one. */
function decide(intention: Intention | undefined, context: DecisionContext): Decision {
  const { source, destination } = context;
  const defaultReason = DEFAULT_REASONS[context.defaultOrigin ?? 'intention-policy'];
  if (intention === undefined) {
    return { verdict: context.defaultVerdict, layer: 'default', source, destination, reason: defaultReason };
  }
  try {
    const decision = decideByRule(intention, context, defaultReason);
    return decision.verdict === 'allow' ? requireToken(intention, context, decision) : decision;
  } catch (error) {
    // A matcher that fails must not allow access (Envoy CVE-2026-73552).
    const reason = `Matched intention: ${describeIntention(intention)}, evaluation failed: ${messageOf(error)}`;
    return { verdict: 'deny', layer: 'error', source, destination, ruleId: ruleIdOf(intention), precedence: intention.Precedence, reason };
  }
}

/** @throws Error when a rule cannot be evaluated */
function decideByRule(intention: Intention, context: DecisionContext, defaultReason: string): Decision {
  const { source, destination } = context;
  const rule = { source, destination, ruleId: ruleIdOf(intention), precedence: intention.Precedence };
  if ((intention.Permissions?.length ?? 0) === 0) return decideL4(intention, rule);
  const reason = `Matched L7 intention: ${describeIntention(intention)}`;
  if (context.request === undefined) return { ...rule, verdict: 'deny', layer: 'L7', reason };
  const permissionIndex = findPermission(intention, context.request);
  const permission = permissionIndex === -1 ? undefined : intention.Permissions?.[permissionIndex];
  if (permission === undefined) {
    return { ...rule, verdict: context.defaultVerdict, layer: 'L7', reason: `${reason}, no permission matched: ${defaultReason}` };
  }
  const verdict = permission.Action === 'allow' ? 'allow' : 'deny';
  // People read the reason, so it counts from 1.
  return {
    ...rule,
    verdict,
    layer: 'L7',
    permissionIndex,
    reason: `${reason}, permission ${permissionIndex + 1}: ${verdict.toUpperCase()}`,
  };
}

/** The JWT requirement of an entry applies in addition to its rules, never instead of them (CVE-2023-3518). */
function requireToken(intention: Intention, context: DecisionContext, allowed: Decision): Decision {
  if ((intention.JWT?.Providers?.length ?? 0) === 0) return allowed;
  const requirement = decode(intentionJwtRequirement, intention.JWT);
  if (context.request !== undefined && satisfiesJwt(requirement, context.request)) return allowed;
  return { ...allowed, verdict: 'deny', layer: 'L7', reason: `${allowed.reason}, but no token of its JWT providers was verified` };
}

function decideL4(intention: Intention, rule: Pick<Decision, 'source' | 'destination' | 'ruleId' | 'precedence'>): Decision {
  const reason = `Matched L4 intention: ${describeIntention(intention)}`;
  if (intention.Action === 'allow' || intention.Action === 'deny') return { ...rule, verdict: intention.Action, layer: 'L4', reason };
  return { ...rule, verdict: 'deny', layer: 'error', reason: `${reason}, which has neither action nor permissions` };
}

/** Finds the first matching permission. All permissions are compiled first, so an invalid one after the match also denies. */
function findPermission(intention: Intention, request: CanonicalRequest): number {
  const matchers = (intention.Permissions ?? []).map(permissionMatcher);
  return matchers.findIndex((matcher) => matcher.matches(request));
}
