import type { CallOutcome } from './traffic.ts';

/** Selects the calls to a tapped service. A call must match every member that is present. */
export interface TapFilter {
  /** The name of a calling service of this cluster. */
  readonly source?: string | undefined;
  readonly method?: string | undefined;
  /** The beginning of the path. */
  readonly path?: string | undefined;
  /** A status such as `404`, or a class such as `5xx`. */
  readonly status?: string | undefined;
  /** `failed` selects errors, and `trouble` all calls that failed, were denied or were audited. */
  readonly outcome?: CallOutcome | 'failed' | 'trouble' | undefined;
}

/** An instance of a tapped service. */
export interface TapInstance {
  /** Empty when the token may not read the node. */
  readonly Node: string;
  /** The ID of the instance, or of its terminating gateway. It is empty for a program with the SDK that has not exactly one registration. */
  readonly Instance: string;
}

/** One request, or one event of a TCP connection. A member that does not apply is empty or 0. */
export interface TapRecord extends TapInstance {
  /** RFC 3339, by the clock of the instance. A request is recorded when it ends. */
  readonly Time: string;
  /** A connection has an `open` record, and unless it was denied a `close` record. */
  readonly Kind: 'request' | 'open' | 'close';
  readonly Source: string;
  readonly SourcePeer: string;
  readonly Method: string;
  /** The path without its query, in printable ASCII. */
  readonly Path: string;
  /** 0 when a request ended without a response. */
  readonly Status: number;
  readonly GrpcStatus: string;
  readonly DurationMs: number;
  readonly Outcome: CallOutcome;
  /** The call passed the intentions and then failed. Observed traffic counts it among its `Errors`. */
  readonly Failed: boolean;
  /** The intention that decided. It is empty when the default policy did. */
  readonly Rule: string;
}

/** The answer of GET /v1/connect/tap/:service. */
export interface TapPage {
  /** When the tap began, in RFC 3339. It changes when the tap had to begin again, and the counts then begin at 0. */
  readonly Since: string;
  /** The records that have arrived after the index of the request, oldest first. */
  readonly Records: readonly TapRecord[];
  /** The number of all records that have arrived. */
  readonly Total: number;
  /** The number of calls that matched and have no record, because a limit was reached or a report was lost. */
  readonly Skipped: number;
  /** The number of the service's instances in the mesh, and of those that take part in the tap. */
  readonly Instances: number;
  readonly Tapped: number;
  /** The first few instances that do not take part, although they have had time to. */
  readonly Silent: readonly TapInstance[];
}

/** The number of matching calls whose records a reader has not got between two of its pages. */
export function missedBetween(before: TapPage, page: TapPage): number {
  const known = before.Since === page.Since ? before.Total + before.Skipped : 0;
  return page.Total + page.Skipped - known - page.Records.length;
}
