import { boolean, type Immutable, type Infer, integer, list, object, oneOf, optional, string } from '../schema/index.ts';
import { tapReport } from './tap-report.ts';

/** The counts of one edge since its reporter's last report. When all counts are zero, it means that an earlier call is still open. */
export const edgeReport = object({
  Source: string(),
  SourcePeer: string(),
  Destination: string(),
  Protocol: oneOf('tcp', 'http'),
  Allowed: integer(0),
  Denied: integer(0),
  Audited: integer(0),
  Errors: integer(0),
  /** A histogram. Item n counts the responses that took up to 2^(n/2) / 8 ms, and longer than those of the item before. */
  Latency: list(integer(0)),
  LastOutcome: oneOf('allowed', 'denied', 'audited'),
  /** `Rule` is empty when the default policy decided. */
  LastDenial: optional(object({ Rule: string(), Reason: string() })),
  /** The sidecar or native program that received the calls, as the catalog names it. An agent fills in its own node. */
  Instance: optional(object({ Node: string(), ID: string() })),
});
export type EdgeReport = Immutable<Infer<typeof edgeReport>>;

/**
 * The body of POST /v1/agent/lictor/traffic. `Truncated` says that the reporter has lost counts since its last report. A report with `Taps` has
 * no edges, and is sent only when a snapshot has ordered it.
 */
export const trafficReport = object({ Edges: list(edgeReport), Truncated: boolean(), Taps: optional(list(tapReport)) });
export type TrafficReport = Immutable<Infer<typeof trafficReport>>;

/** Selects observed edges. An empty name selects all, `service` matches either end, and the window is an hour by default. */
export const trafficQuery = object({
  windowMs: optional(integer()),
  service: optional(string()),
  source: optional(string()),
  destination: optional(string()),
  series: optional(boolean()),
  /** Asks for the calls to each instance of `destination` too. */
  instances: optional(boolean()),
});
export type TrafficQuery = Immutable<Infer<typeof trafficQuery>>;
