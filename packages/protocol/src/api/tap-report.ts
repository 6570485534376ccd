import { boolean, float, type Immutable, type Infer, integer, list, object, oneOf, optional, string } from '../schema/index.ts';
import type { TapFilter, TapInstance } from './tap.ts';

/** The last millisecond that RFC 3339 can name. */
const MAX_TIME_MS = 253_402_300_799_999;

/** Reads a tap, and begins it or renews its lease. `after` is the index of the reader's last page, or 0. */
export const tapQuery = object({
  destination: string(),
  filter: object({
    source: optional(string()),
    method: optional(string()),
    path: optional(string()),
    status: optional(string()),
    outcome: optional(oneOf('allowed', 'denied', 'audited', 'failed', 'trouble')),
  }),
  after: integer(0),
});
export interface TapQuery {
  readonly destination: string;
  readonly filter: TapFilter;
  readonly after: number;
}

/** What the leader asks of each instance of a tapped service. */
export interface TapOrder {
  readonly ID: string;
  readonly Filter: TapFilter;
  /** The records that one instance may send in a second. */
  readonly PerSecond: number;
}

/** An order as a proxy gets it in its snapshot, with the names by which the proxy reports. */
export interface ProxyTapOrder extends TapOrder, TapInstance {
  readonly Destination: string;
}

/** A `TapRecord` on its way to the leader. */
const tappedCall = object({
  AtMs: integer(0, MAX_TIME_MS),
  Kind: oneOf('request', 'open', 'close'),
  Source: string(),
  SourcePeer: string(),
  Method: string(),
  Path: string(),
  Status: integer(0, 999),
  GrpcStatus: string(),
  DurationMs: float(),
  Outcome: oneOf('allowed', 'denied', 'audited'),
  Failed: boolean(),
  Rule: string(),
});
export type TappedCall = Immutable<Infer<typeof tappedCall>>;

/** What one instance has seen for one tap since its last report. Without calls it says that the instance takes part. */
export const tapReport = object({
  ID: string(),
  Destination: string(),
  Node: string(),
  Instance: string(),
  Calls: list(tappedCall),
  Skipped: integer(0, 2 ** 32 - 1),
});
export type TapReport = Immutable<Infer<typeof tapReport>>;
