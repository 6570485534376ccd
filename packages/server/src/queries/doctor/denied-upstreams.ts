import type { Steps } from '@lictor/base';
import { ruleIdOf, type Verdict } from '@lictor/mesh/internal';
import { type DeniedUpstream, type Excerpt, foldName, type Intention } from '@lictor/protocol/internal';
import type { StateReader } from '../../state/types.ts';
import { type IntentionRules, visitDeclaredCalls } from '../declared-upstreams.ts';
import { ExcerptBuilder } from './excerpt.ts';

/** The upstreams in this datacenter that sidecars and gateways name, and to which intentions let no call through. */
export function* findDeniedUpstreams(reader: StateReader, rules: IntentionRules): Steps<Excerpt<DeniedUpstream>> {
  const denied = new ExcerptBuilder<DeniedUpstream>();
  yield* visitDeclaredCalls(reader, rules, ({ decision: { verdict, layer, ruleId, reason }, ...call }) => {
    if (verdict === 'allow') return;
    // Without a request, a rule for HTTP always denies.
    const findRule = () => rules.intentionsTo(call.destination).find((each) => ruleIdOf(each) === ruleId);
    if (layer !== 'L7' || !allowsSomeRequests(findRule(), rules.defaultVerdict))
      denied.add({ ...call, source: foldName(call.source), reason });
  });
  return denied.build();
}

function allowsSomeRequests(rule: Intention | undefined, defaultVerdict: Verdict): boolean {
  return defaultVerdict === 'allow' || rule?.Action === 'allow' || (rule?.Permissions ?? []).some(({ Action }) => Action === 'allow');
}
