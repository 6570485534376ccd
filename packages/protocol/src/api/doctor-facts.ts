import { boolean, type Immutable, type Infer, integer, list, nullable, object, oneOf, optional, string } from '../schema/index.ts';

/** What the schedule of snapshots has done so far, whichever servers have led. */
export const scheduleStatus = object({
  /** The newest snapshot that was read back and verified. */
  last: nullable(object({ location: string(), takenAtMs: integer() })),
  /** The number of attempts in a row that have failed, and the error of the last of them with the name of its server. */
  failures: integer(0),
  error: string(),
});
export type ScheduleStatus = Immutable<Infer<typeof scheduleStatus>>;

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

/** Stored data that the servers would refuse or ignore in a new write. */
export interface InvalidRow {
  /** `entries` are the config entries around a service, `node` is a node's catalog, and `permissive` is the registration of a proxy. */
  readonly kind: 'entries' | 'node' | 'permissive';
  readonly subject: string;
  readonly problem: string;
}

const diskUsage = object({ freeBytes: integer(0), totalBytes: integer(0), freeInodes: integer(0), totalInodes: integer(0) });
/** The space that a process without privileges can use. File systems without a fixed number of inodes have 0 of them. */
export type DiskUsage = Immutable<Infer<typeof diskUsage>>;

const DISK_FAULTS: ReadonlyMap<string, string> = new Map([
  ['ENOSPC', 'its disk is full'],
  ['EDQUOT', 'its disk quota is used up'],
  ['EFBIG', 'a file has reached its size limit'],
  ['EIO', 'its disk fails'],
  ['EROFS', 'its file system is read-only'],
  ['EMFILE', 'it has no free file descriptor'],
  ['ENFILE', 'its machine has no free file descriptor'],
]);

/** Explains why a server cannot write, from the code of the system's error. It names no path, so callers without a token may see it. */
export function describeDiskFault(code: string): string {
  return `${DISK_FAULTS.get(code) ?? 'an error has stopped it'} (${code})`;
}

const memoryUsage = object({
  /** `heap` is the limit of V8's heap, and `process` that of the control group or the machine. */
  kind: oneOf('heap', 'process'),
  usedBytes: integer(0),
  limitBytes: integer(0),
  /** At `short` a server warns, and at `full` it refuses writes that add data. */
  level: oneOf('enough', 'short', 'full'),
});
/** The use of the memory limit to which a server is nearest. */
export type MemoryUsage = Immutable<Infer<typeof memoryUsage>>;

const serverVitals = object({
  /** The codes of the errors that keep the server from writing its log, and that have failed its last snapshot; empty without one. */
  logFault: string(),
  snapshotFault: string(),
  /** The time that three of four recent writes of the log have taken at least, or that the current one has taken so far if that is longer. */
  logWriteMs: integer(0),
  memory: nullable(memoryUsage),
});
export type ServerVitals = Immutable<Infer<typeof serverVitals>>;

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
  /** The number of writes that the servers have refused for other reasons. */
  refusedWrites: optional(integer(0)),
  /** The number of settings, services and checks whose token the servers do not have. */
  unknownTokens: optional(integer(0)),
  /** The number of registered proxies that have neither an open stream nor a check that would show whether they run. */
  absentProxies: integer(0),
  /** 0 on a client agent, and on a server without a schedule. */
  snapshotIntervalMs: integer(0),
  server: optional(serverVitals),
});
export type AgentVitals = Immutable<Infer<typeof agentVitals>>;

/** A registration or deregistration that an agent cannot get into the catalog. */
export interface RefusedWrite {
  /** For example `service "web"`. */
  readonly item: string;
  readonly code: string;
  readonly message: string;
}

export interface SurveyAnswer {
  readonly node: string;
  readonly isServer: boolean;
  readonly vitals: AgentVitals;
  /** Only the asking agent's own answer has these, because gossip must not carry the names. */
  readonly refusals?: readonly RefusedWrite[] | undefined;
  /** What `vitals.unknownTokens` counts, such as `service "web"`. Like `refusals`, only the asking agent's own answer has it. */
  readonly unknownTokenHolders?: readonly string[] | undefined;
  /** The bounds of how far the agent's clock is ahead of the asking agent's. The time on the network keeps them apart. */
  readonly minOffsetMs: number;
  readonly maxOffsetMs: number;
}

/** The outcome of asking all living members of the gossip pool about themselves. Each is in exactly one list. */
export interface AgentSurvey<Answer = SurveyAnswer> {
  readonly answers: readonly Answer[];
  /** The members that have acknowledged the query and not answered it, as those of earlier versions do. */
  readonly earlier: readonly string[];
  /** The members from which nothing came back, although they were asked twice. */
  readonly silent: readonly string[];
  /** The members that have not answered, and were too many to be asked again. */
  readonly unknown: readonly string[];
}

/** The names of the rules for production that each agent breaks. They are null for an agent that does not entrust them to its gossip. */
export type ProductionSurvey = AgentSurvey<{
  readonly node: string;
  readonly brokenRules: readonly string[] | null;
  /** Whether the servers have resolved all of the agent's tokens. It is absent for an earlier version, which knows fewer rules. */
  readonly hasCheckedTokens?: boolean | undefined;
}>;

/** The most fingerprints in one question about `SecretUsage`, which must fit into a gossip query. */
export const MAX_FINGERPRINTS = 16;

/** The answer of GET /v1/agent/lictor/secret-usage: the agents that have answered, each with the requested fingerprints that it uses. */
export interface SecretUsage {
  readonly Agents: readonly { readonly Node: string; readonly Fingerprints: readonly string[] }[];
}
