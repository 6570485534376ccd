import { foldName, type Intention, WILDCARD } from '@lictor/protocol/internal';

/** Consul's precedence: 9 for exact source and destination, 8 for any source, 6 for any destination, 5 for both. */
export function intentionPrecedence(source: string, destination: string): number {
  const highest = destination === WILDCARD ? 6 : 9;
  return source === WILDCARD ? highest - 1 : highest;
}

/** Sorts by precedence, highest first, then by peer, source and destination, as in Consul's lists. */
export function compareIntentions(a: Intention, b: Intention): number {
  if (a.Precedence !== b.Precedence) return b.Precedence - a.Precedence;
  return (
    compareText(a.SourcePeer ?? '', b.SourcePeer ?? '') ||
    compareText(a.SourceName, b.SourceName) ||
    compareText(a.DestinationName, b.DestinationName)
  );
}

export function sortIntentions(intentions: readonly Intention[]): Intention[] {
  return intentions.toSorted(compareIntentions);
}

/** The intentions that apply to a name as source or as destination, highest precedence first. */
export function matchIntentions(intentions: readonly Intention[], by: 'source' | 'destination', name: string): Intention[] {
  const wanted = foldName(name);
  const matching = intentions.filter((intention) => {
    const own = by === 'source' ? intention.SourceName : intention.DestinationName;
    if (by === 'source' && (intention.SourcePeer ?? '') !== '') return false;
    return own === WILDCARD || foldName(own) === wanted;
  });
  return sortIntentions(matching);
}

function compareText(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
