import type { LogLevel } from '@lictor/base';
import type { TokenCache, TrafficMeter } from '@lictor/mesh/internal';
import type { CallOptions, Coordinate, FiredEvent, Secret } from '@lictor/protocol/internal';

/** Collects the counts of observed calls, and forwards them to the servers. */
export interface TrafficMeters {
  /** The meter that reports with this token. Callers must not keep it. Undefined while too many tokens have unreported counts. */
  meterOf(token: Secret): Pick<TrafficMeter, 'count' | 'add' | 'noteLoss'> | undefined;
}

/** Resolves the tokens of callers to their permissions, and reports changes. `TokenCache` describes the methods. */
export type TokenPermissions = Pick<TokenCache, 'peek' | 'resolve' | 'confirm' | 'watch'>;

/** A member of the gossip pool in the form of /v1/agent/members. */
export interface AgentMember {
  readonly Name: string;
  readonly Addr: string;
  readonly Port: number;
  readonly Tags: Readonly<Record<string, string>>;
  /** 0 none, 1 alive, 2 leaving, 3 left, 4 failed. */
  readonly Status: 0 | 1 | 2 | 3 | 4;
  readonly ProtocolMin: number;
  readonly ProtocolMax: number;
  readonly ProtocolCur: number;
  readonly DelegateMin: number;
  readonly DelegateMax: number;
  readonly DelegateCur: number;
}

/** The cluster's members as this agent knows them. An agent without gossip is the only member. */
export interface Membership {
  members(wan: boolean): readonly AgentMember[];
  /** This agent's network coordinate in its datacenter. */
  coordinate(): Coordinate;
  /** Serf's counters with the names of `lictor info`. */
  stats(wan: boolean): Readonly<Record<string, number>>;
  forceLeave(node: string, options: { readonly prune: boolean; readonly wan: boolean }): Promise<void>;
  /** Joins the agent at `address`. @throws LictorError `unavailable` when that fails */
  join(address: string, wan: boolean): Promise<void>;
}

/** A user event in the form of /v1/event/list. */
export interface UserEvent extends FiredEvent {
  readonly LTime: number;
}

/** The last 256 user events whose filters match this node. */
export interface UserEvents {
  /** Sends an event to the datacenter in `options`, through one of its servers; without it, to this agent's own. */
  fire(event: Omit<FiredEvent, 'ID' | 'Version'>, options?: Pick<CallOptions, 'token' | 'datacenter'>): Promise<UserEvent>;
  list(name?: string): readonly UserEvent[];
  /** Consul's pseudo-index: 64 bits of the last event's ID, or 1 without events. It is not monotonic. */
  index(name?: string): bigint;
  waitForChange(index: bigint, waitMs: number, name: string | undefined, signal?: AbortSignal): Promise<void>;
}

/** Controls the agent's process. */
export interface AgentLifecycle {
  /** Loads the configuration again. With an invalid file nothing changes, and the error names file, line and key. */
  reload(): Promise<void>;
  /** The keys of the configuration files whose changes the last successful reload has ignored, because they need a restart. */
  ignoredKeys(): readonly string[];
  /** Leaves the cluster gracefully, then ends the process. */
  leave(): Promise<void>;
}

/** Formatted log lines as they are written, for /v1/agent/monitor. */
export interface LogStream {
  /** Subscribes a listener and returns the unsubscriber. A slow listener loses lines and does not delay the agent. */
  subscribe(options: { readonly level: LogLevel; readonly json: boolean }, listener: (line: string) => void): () => void;
}

/** The metrics for /v1/agent/metrics. */
export interface MetricsView {
  /** The last complete interval in go-metrics' JSON form. */
  json(): unknown;
  /** All metrics in Prometheus' text format 0.0.4. */
  prometheus(): string;
  /** Calls `listener` after each interval with that interval's JSON. Returns the unsubscriber. */
  onInterval(listener: (interval: unknown) => void): () => void;
}

/** The certificate from the servers (auto_encrypt), which HTTPS uses when the configuration names none. */
export interface HttpsIdentity {
  current(): { readonly certPem: string; readonly keyPem: Secret; readonly caPems: readonly string[] };
  /** Calls `listener` after each renewal; returns the unsubscriber. */
  onChange(listener: () => void): () => void;
}
