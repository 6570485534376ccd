import type { Intention } from '@lictor/protocol/internal';

/** The body of a denial begins with Envoy's text, because clients match on it. The rule follows. */
export const ACCESS_DENIED = 'RBAC: access denied: ';

export type Verdict = 'allow' | 'deny';

/** The source of a connection: a service of this cluster or of a peer. */
export interface IntentionSource {
  readonly name: string;
  /** The name of the source's peer; absent or empty for this cluster. */
  readonly peer?: string;
}

/**
 * The origin of the verdict: the default, a rule's action, a rule's permissions, or an error during the evaluation (which always denies).
 */
export type DecisionLayer = 'default' | 'L4' | 'L7' | 'error';

/** Whether a source may connect to a destination, with the data to explain the decision. */
export interface Decision {
  readonly verdict: Verdict;
  readonly layer: DecisionLayer;
  readonly source: IntentionSource;
  readonly destination: string;
  /** `destination/source` of the rule (with `peer(x)/` before a peer's source), or its legacy id. */
  readonly ruleId?: string;
  readonly precedence?: number;
  /** Position of the L7 permission that matched, from 0. */
  readonly permissionIndex?: number;
  /** `deny` when only audit mode lets the call pass, and absent otherwise. The rule is then the one that would deny. */
  readonly shadowVerdict?: Verdict;
  /** The reason; it equals Consul's where Consul has one. */
  readonly reason: string;
}

/** Formats an intention as in Consul's reasons: `default/web => default/socat (ID: …, Precedence: 9, Action: ALLOW)`. */
export function describeIntention(intention: Intention): string {
  const peer = intention.SourcePeer ? `peer(${intention.SourcePeer})/` : '';
  const id = intention.ID === '' ? '' : `ID: ${intention.ID}, `;
  const count = intention.Permissions?.length ?? 0;
  const detail = count > 0 ? `Permissions: ${count}` : `Action: ${(intention.Action ?? '').toUpperCase()}`;
  const from = `${peer}${intention.SourceNS}/${intention.SourceName}`;
  const to = `${intention.DestinationNS}/${intention.DestinationName}`;
  return `${from} => ${to} (${id}Precedence: ${intention.Precedence}, ${detail})`;
}

export function ruleIdOf(intention: Intention): string {
  if (intention.ID !== '') return intention.ID;
  const peer = intention.SourcePeer ? `peer(${intention.SourcePeer})/` : '';
  return `${intention.DestinationName}/${peer}${intention.SourceName}`;
}
