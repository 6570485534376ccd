import { boolean, type Immutable, type Infer, integer, list, nullable, object, string } from '../schema/index.ts';

/** The most findings that one check lists, and so the most items that servers send for it. */
export const MAX_FINDINGS = 100;

/** The first `MAX_FINDINGS` items of a list, and the length of all of it. */
export interface Excerpt<Item> {
  readonly items: readonly Item[];
  readonly total: number;
}

/** A sidecar or gateway on a living node that fails a check of its own. */
export interface StoppedProxy {
  readonly node: string;
  readonly id: string;
  readonly check: string;
  readonly output: string;
}

/** A configured upstream to which intentions let no call through. */
export interface DeniedUpstream {
  readonly source: string;
  readonly upstream: string;
  /** The service that denies: the upstream itself, or one that its router, splitter or resolver leads to. */
  readonly destination: string;
  readonly reason: string;
}

export interface UnusedEntry {
  readonly kind: string;
  readonly name: string;
  /** What would have to exist for the entry to have an effect. */
  readonly lacks: 'service' | 'gateway' | 'parent' | 'reference';
}

const diskUsage = object({ freeBytes: integer(0), totalBytes: integer(0), freeInodes: integer(0), totalInodes: integer(0) });
/** The space that a process without privileges can use. File systems without a fixed number of inodes have 0 of them. */
export type DiskUsage = Immutable<Infer<typeof diskUsage>>;

/**
 * What an agent tells every member of its gossip pool about itself. Gossip knows no tokens, so this has no names of services, no paths and no
 * texts of errors. It must fit into one datagram, and a field that a later version adds has to be optional.
 */
export const agentVitals = object({
  version: string(),
  /** The agent's wall clock when it sent the answer, and for how long it had held the query by then. */
  nowMs: integer(),
  heldMs: integer(0),
  /** The file system of `data_dir`. Null without that folder, and when `diskError` has the code of an error. */
  disk: nullable(diskUsage),
  diskError: string(),
  /** `isRenewed` marks a certificate that the agent replaces by itself. */
  certificates: list(object({ use: string(), notBeforeMs: integer(), notAfterMs: integer(), isRenewed: boolean() })),
  /** The code of the error with which the last sync has failed, or empty; and the number of writes that ACLs have denied. */
  syncError: string(),
  deniedWrites: integer(0),
  /** The number of registered proxies that have neither an open stream nor a check that would show whether they run. */
  absentProxies: integer(0),
  /** 0 on a client agent, and on a server without a schedule. */
  snapshotIntervalMs: integer(0),
});
export type AgentVitals = Immutable<Infer<typeof agentVitals>>;

export interface SurveyAnswer {
  readonly node: string;
  readonly isServer: boolean;
  readonly vitals: AgentVitals;
  /** The bounds of how far the agent's clock is ahead of the asking agent's. The time on the network keeps them apart. */
  readonly minOffsetMs: number;
  readonly maxOffsetMs: number;
}

/** The outcome of asking all living members of the gossip pool for their vitals. Each is in exactly one list. */
export interface AgentSurvey {
  readonly answers: readonly SurveyAnswer[];
  /** The members that have acknowledged the query and not answered it, as those of earlier versions do. */
  readonly earlier: readonly string[];
  /** The members from which nothing came back, although they were asked twice. */
  readonly silent: readonly string[];
  /** The members that have not answered, and were too many to be asked again. */
  readonly unknown: readonly string[];
}
