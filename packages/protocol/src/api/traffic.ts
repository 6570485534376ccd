/** What happened to a call. `audited` means that intentions deny it, and audit mode let it pass. */
export type CallOutcome = 'allowed' | 'denied' | 'audited';

/** The calls from one service to another, as the proxies and programs of the destination have counted them. */
export interface TrafficEdge {
  readonly Source: string;
  readonly SourcePeer?: string;
  readonly Destination: string;
  /** A call is a connection with `tcp`, and a request with `http`, which includes gRPC. */
  readonly Protocol: 'tcp' | 'http';
  /**
   * The allowed calls. Calls that began before the window and were still open in it count as one, unless there are newer calls. The same
   * holds for `Audited`.
   */
  readonly Allowed: number;
  readonly Denied: number;
  readonly Audited: number;
  /** Calls that passed the intentions and then failed: a status from 500 on, or an application that could not be reached. */
  readonly Errors: number;
  /** The median and the 99th percentile of the time until a response ended. It is absent for TCP connections. */
  readonly LatencyMs?: { readonly P50: number; readonly P99: number };
  /** RFC 3339. */
  readonly FirstSeen: string;
  readonly LastSeen: string;
  readonly LastOutcome: CallOutcome;
  /** The latest call that was denied or audited. `Rule` is absent when the default policy decided. */
  readonly LastDenial?: { readonly At: string; readonly Rule?: string; readonly Reason: string };
  /** With `?series`: one number for each minute that the window or its last hour touches, oldest first. `Calls` has all outcomes. */
  readonly Series?: { readonly Calls: readonly number[]; readonly Errors: readonly number[]; readonly Denied: readonly number[] };
}

/** How much of an answer the rules of a token hide. With `some` they allow only certain names, whether or not others exist. */
export type HiddenShare = 'some' | 'all';

/** The time that an answer covers, in RFC 3339. It is shorter than was asked for when the servers have not observed for that long. */
export interface ObservationPeriod {
  readonly Since: string;
  readonly Until: string;
  /** A limit was reached in this period, so edges may be missing. */
  readonly Truncated: boolean;
  /** How much the token's rules hide; absent when they hide nothing. Only then does an empty answer prove that there were no calls. */
  readonly Hidden?: HiddenShare;
}

/** The answer of GET /v1/connect/traffic. */
export interface ObservedTraffic extends ObservationPeriod {
  readonly Edges: readonly TrafficEdge[];
  /** With `?instances`: the calls of these edges by the instance that received them. A server of an earlier release leaves it out. */
  readonly Instances?: readonly InstanceTraffic[];
  /** The period of `Instances`. It can be shorter, because those counts are kept for 15 minutes, and a server that starts does not copy them. */
  readonly InstancesPeriod?: Pick<ObservationPeriod, 'Since' | 'Truncated'>;
}

/** The calls that one instance has let pass. One item may lack `Node` and `ID`: it has the calls whose instance is unknown or hidden. */
export interface InstanceTraffic extends Pick<TrafficEdge, 'Errors' | 'LatencyMs'> {
  /** The node's name, or its ID when a dataplane was started with that. */
  readonly Node?: string;
  /** The service ID of the sidecar or the native program, as /v1/health/connect lists it. */
  readonly ID?: string;
  /** The allowed and the audited calls. */
  readonly Calls: number;
  /** The histogram behind `LatencyMs`, which can be added up. Item n counts the responses of up to 2^(n/2) / 8 ms that no earlier item counts. */
  readonly Latency: readonly number[];
}

/** A pair of services whose calls have passed, and that has no intention of its own. */
export interface IntentionSuggestion extends Pick<TrafficEdge, 'Source' | 'SourcePeer' | 'Destination' | 'FirstSeen' | 'LastSeen'> {
  readonly Calls: number;
  /** The reason why the pair's calls pass today. */
  readonly PassesBy: 'default' | 'wildcard' | 'audit';
  /**
   * Whether the calls would be denied under default deny: without audit mode, and without an intention from `*` to `*` that allows them.
   */
  readonly BreaksUnderDefaultDeny: boolean;
}

/** A pair whose calls have passed and may break under default deny, but for which a plain allow would overrule the present rules. */
export interface UnsettledPair extends Omit<IntentionSuggestion, 'PassesBy' | 'BreaksUnderDefaultDeny'> {
  readonly Reason: string;
}

/** The answer of GET /v1/connect/intentions/suggest. */
export interface IntentionSuggestions extends ObservationPeriod {
  readonly Suggestions: readonly IntentionSuggestion[];
  readonly Unsettled: readonly UnsettledPair[];
  /** The pairs whose calls are denied without an intention of their own. They are never suggested. Absent when there is none. */
  readonly Denied?: readonly UnsettledPair[];
  /** Services of the mesh for which no call was reported. Nothing is known about their callers. */
  readonly Unobserved: readonly string[];
}
