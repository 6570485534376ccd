import { foldName, type Intention, isSameName, WILDCARD } from '@lictor/protocol/internal';
import type { CanonicalRequest } from '../canonical-request/canonical-request.ts';
import { tokenGuardsOf } from './audit.ts';
import type { Decision, IntentionSource } from './decision.ts';
import { decideForPair, type DefaultPolicy } from './evaluate.ts';

/** The intentions of one destination, indexed by source: a decision for a connection takes two map lookups. */
export interface CompiledIntentions {
  readonly destination: string;
  decide(source: IntentionSource, request?: CanonicalRequest): Decision;
  /** True when no rule depends on HTTP requests. The decision at connect time is then valid for the whole connection. */
  readonly isL4Only: boolean;
}

export function compileIntentions(destination: string, intentions: readonly Intention[], policy: DefaultPolicy): CompiledIntentions {
  const bySource = new Map<string, Intention[]>();
  let isL4Only = true;
  for (const intention of intentions) {
    if (intention.DestinationName !== WILDCARD && !isSameName(intention.DestinationName, destination)) continue;
    if ((intention.Permissions?.length ?? 0) > 0 || (intention.JWT?.Providers?.length ?? 0) > 0) isL4Only = false;
    const key = sourceKey(intention.SourcePeer ?? '', intention.SourceName);
    const known = bySource.get(key);
    if (known === undefined) bySource.set(key, [intention]);
    else known.push(intention);
  }
  const guards = policy.audit === undefined ? [] : tokenGuardsOf([...bySource.values()].flat());
  return {
    destination,
    isL4Only,
    decide: (source, request) => {
      const exact = bySource.get(sourceKey(source.peer ?? '', source.name)) ?? NO_RULES;
      const any = bySource.get(sourceKey(source.peer ?? '', WILDCARD)) ?? NO_RULES;
      const rules = any.length === 0 ? exact : [...exact, ...any];
      return decideForPair(rules, guards, { ...policy, source, destination, ...(request !== undefined && { request }) });
    },
  };
}

const NO_RULES: readonly Intention[] = [];

/** Names cannot contain NUL, so different pairs have different keys. */
function sourceKey(peer: string, name: string): string {
  return `${foldName(peer)}\0${foldName(name)}`;
}
