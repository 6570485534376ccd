import type { Intention, IntentionHeaderMatch, RouteMatch, TrafficEdge } from '@lictor/protocol/internal';
import { link } from '../../api/location.ts';
import { path } from '../../text/path.ts';

export type Pair = Pick<TrafficEdge, 'Source' | 'SourcePeer' | 'Destination'>;

/** A permission as the API's JSON has it, without its empty fields. */
export interface Permission {
  readonly Action: string;
  readonly HTTP?: Omit<RouteMatch, 'Header'> & { readonly Header?: readonly HeaderCondition[] };
  readonly JWT?: unknown;
}

export type HeaderCondition = Partial<IntentionHeaderMatch> & { readonly Name: string };

/** The fields of an intention other than its source and destination. */
export interface Rule {
  readonly Action?: 'allow' | 'deny';
  readonly Audit?: boolean;
  readonly Permissions?: readonly Permission[];
  readonly Description?: string | undefined;
}

export function pairOf({ SourceName, SourcePeer, DestinationName }: Intention): Pair {
  return { Source: SourceName, Destination: DestinationName, ...(SourcePeer && { SourcePeer }) };
}

/** The source as the API and the command line spell it. */
export function sourceOf({ Source, SourcePeer }: Pair): string {
  return SourcePeer ? `peer:${SourcePeer}/${Source}` : Source;
}

export function describePair(pair: Pair): string {
  return `${sourceOf(pair)} → ${pair.Destination}`;
}

export function queryOf(pair: Pair): string {
  return path`source=${sourceOf(pair)}&destination=${pair.Destination}`;
}

export function intentionLink({ Source, SourcePeer, Destination }: Pair): string {
  return link('intentions', 'edit', Destination, Source, ...(SourcePeer ? [SourcePeer] : []));
}
