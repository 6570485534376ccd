import {
  foldName,
  type Intention,
  type IntentionSuggestion,
  type IntentionSuggestions,
  type TrafficEdge,
  type UnsettledPair,
  WILDCARD,
} from '@lictor/protocol/internal';
import { compileIntentions } from './compile.ts';
import type { Decision } from './decision.ts';
import type { DefaultPolicy } from './evaluate.ts';
import { intentionPrecedence } from './precedence.ts';

type ObservedPair = Omit<UnsettledPair, 'Reason'>;

const REASONS = {
  permissions: 'permissions or a JWT decide, and may not cover all of its requests',
  denied: 'its own intention denies it, and only audit mode lets it pass',
  token: 'the destination has permissions or requires a JWT',
} as const;

/**
 * Proposes exact intentions that allow the observed callers of one destination. Writing them neither allows a call that is denied now, nor
 * denies one that is allowed. Where that cannot be promised, a pair that default deny may break is listed as unsettled.
 * @param edges the observed traffic to the destination
 * @param intentions the intentions that match the destination
 */
export function suggestIntentions(
  destination: string,
  edges: readonly TrafficEdge[],
  intentions: readonly Intention[],
  policy: DefaultPolicy,
): Pick<IntentionSuggestions, 'Suggestions' | 'Unsettled' | 'Denied'> {
  const present = compileIntentions(destination, intentions, policy);
  const strict = compileIntentions(destination, underDefaultDeny(intentions), { defaultVerdict: 'deny' });
  const requiresToken = intentions.some(({ JWT }) => (JWT?.Providers?.length ?? 0) > 0);
  const Suggestions: IntentionSuggestion[] = [];
  const Unsettled: UnsettledPair[] = [];
  for (const ofPair of byCaller(edges.filter(hasPassed))) {
    const pair = summarise(ofPair);
    const source = { name: pair.Source, peer: pair.SourcePeer ?? '' };
    const [now, later] = [present.decide(source), strict.decide(source)];
    const breaks = later.verdict === 'deny';
    // The pair's calls passed earlier, but it has been denied since.
    if (now.verdict === 'deny' && now.layer !== 'L7') continue;
    if (later.layer === 'L7') {
      const mayBreak =
        policy.defaultVerdict === 'allow' || ofPair.some(({ Audited, LastOutcome }) => Audited > 0 || LastOutcome === 'audited');
      if (mayBreak) Unsettled.push({ ...pair, Reason: REASONS.permissions });
    } else if (later.precedence === intentionPrecedence(pair.Source, destination)) {
      if (breaks) Unsettled.push({ ...pair, Reason: REASONS.denied });
    } else if (now.layer === 'L7' || requiresToken) {
      if (breaks) Unsettled.push({ ...pair, Reason: REASONS.token });
    } else Suggestions.push({ ...pair, PassesBy: passesBy(now), BreaksUnderDefaultDeny: breaks });
  }
  const Denied = byCaller(edges.filter((edge) => edge.Denied > 0)).flatMap((ofPair) => {
    const pair = summarise(ofPair);
    const { verdict, layer, precedence, reason } = present.decide({ name: pair.Source, peer: pair.SourcePeer ?? '' });
    if (verdict !== 'deny' || layer === 'L7' || precedence === intentionPrecedence(pair.Source, destination)) return [];
    return { ...pair, Calls: ofPair.reduce((sum, edge) => sum + edge.Denied, 0), Reason: reason };
  });
  return { Suggestions, Unsettled, ...(Denied.length > 0 && { Denied }) };
}

/** Returns the intentions as they would act under default deny: none is audited, and the one from `*` to `*` is removed. */
function underDefaultDeny(intentions: readonly Intention[]): readonly Intention[] {
  return intentions
    .filter(({ SourceName, DestinationName }) => SourceName !== WILDCARD || DestinationName !== WILDCARD)
    .map((intention) => ({ ...intention, Audit: false }));
}

/**
 * Groups edges by caller, who has one edge for each protocol. Wildcards are dropped, because proxies report these
 * names and a wildcard must never become an intention.
 */
function byCaller(edges: readonly TrafficEdge[]): readonly (readonly TrafficEdge[])[] {
  const named = edges.filter((edge) => [edge.Source, edge.Destination].every((name) => /^[^*/]+$/.test(name)));
  const groups = Map.groupBy(named, ({ Source, SourcePeer = '' }) => foldName(`${SourcePeer}\0${Source}`));
  return [...groups].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, ofPair]) => ofPair);
}

/** Whether calls have passed. The last outcome counts too, because a connection that was opened before the period adds no call to it. */
function hasPassed({ Allowed, Audited, LastOutcome }: TrafficEdge): boolean {
  return Allowed + Audited > 0 || LastOutcome !== 'denied';
}

function summarise(edges: readonly TrafficEdge[]): ObservedPair {
  const { Source, SourcePeer, Destination } = edges[0]!;
  const times = edges.flatMap(({ FirstSeen, LastSeen }) => [FirstSeen, LastSeen]).sort((a, b) => Date.parse(a) - Date.parse(b));
  const Calls = edges.reduce((sum, { Allowed, Audited }) => sum + Allowed + Audited, 0);
  return { Source, ...(SourcePeer && { SourcePeer }), Destination, FirstSeen: times[0]!, LastSeen: times.at(-1)!, Calls };
}

function passesBy({ shadowVerdict, layer }: Decision): IntentionSuggestion['PassesBy'] {
  if (shadowVerdict === 'deny') return 'audit';
  return layer === 'default' ? 'default' : 'wildcard';
}
