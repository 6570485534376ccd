import type { ProtoMessage } from '../../proto/index.ts';

type Permission = ProtoMessage<'envoy.config.rbac.v3.Permission'>;

/** A statement about a request. One that does not depend on the request is a boolean, and drops out of the statements around it. */
export type Condition = Permission | boolean;

export function allOf(...conditions: readonly Condition[]): Condition {
  if (conditions.includes(false)) return false;
  const rules = conditions.flatMap((each) => (typeof each === 'boolean' ? [] : (each.and_rules?.rules ?? each)));
  return rules.length > 1 ? { and_rules: { rules } } : (rules[0] ?? true);
}

export function anyOf(...conditions: readonly Condition[]): Condition {
  if (conditions.includes(true)) return true;
  const rules = conditions.flatMap((each) => (typeof each === 'boolean' ? [] : (each.or_rules?.rules ?? each)));
  return rules.length > 1 ? { or_rules: { rules } } : (rules[0] ?? false);
}

export function not(condition: Condition): Condition {
  return typeof condition === 'boolean' ? !condition : (condition.not_rule ?? { not_rule: condition });
}

/** Makes text stand for itself in an RE2 pattern. */
export function escapePattern(text: string): string {
  return text.replace(/[\\.+*?()|[\]{}^$]/g, '\\$&');
}
