import { type AuditScope, decode, type Intention, intention, type MatchedIntention, WILDCARD } from '@lictor/protocol/internal';
import type { Verdict } from './decision.ts';

// The audit mode of a destination travels in one answer with its intentions. With two answers, a proxy could learn of a new denial before the
// audit mode that was written with it, and close connections.

/** The rules for calls to one destination. Servers of earlier versions send only the intentions. */
export interface MatchedRules {
  readonly intentions: readonly Intention[];
  readonly defaultVerdict?: Verdict | undefined;
  readonly audit?: AuditScope | undefined;
}

const DEFAULT_RULE = decode(intention, { SourceName: WILDCARD, DestinationName: WILDCARD, SourceType: 'default' });

/** Creates the rule that `Intention.Match` appends to a list when the request has `withDefault`. */
export function createDefaultRule(Action: Verdict, audit: AuditScope | undefined): MatchedIntention {
  return { ...DEFAULT_RULE, Action, ...(audit !== undefined && { AuditScope: audit }) };
}

export function splitDefaultRule(matched: readonly MatchedIntention[]): MatchedRules {
  const last = matched.at(-1);
  if (last?.SourceType !== DEFAULT_RULE.SourceType) return { intentions: matched };
  return { intentions: matched.slice(0, -1), defaultVerdict: last.Action, audit: last.AuditScope };
}
