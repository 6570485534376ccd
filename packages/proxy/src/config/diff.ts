import { foldName } from '@lictor/protocol/internal';
import type { ProxyConfig, PublicListenerConfig, UpstreamConfig } from './types.ts';

/** What must happen to a listener. `update` changes its settings and keeps its socket. */
export type PublicListenerChange = 'none' | 'open' | 'update' | 'replace' | 'close';

export interface ConfigDiff {
  readonly publicListener: PublicListenerChange;
  readonly upstreams: {
    /** These are closed first, because new listeners may use their addresses. */
    readonly close: readonly UpstreamConfig[];
    readonly open: readonly UpstreamConfig[];
    readonly update: readonly UpstreamConfig[];
  };
}

/**
 * Works out which listeners to open, update and close. An unchanged listener keeps its socket, because opening it a second time would fail
 * with "address already in use".
 */
export function diffConfig(before: ProxyConfig | undefined, after: ProxyConfig): ConfigDiff {
  return {
    publicListener: diffPublicListener(before?.publicListener, after.publicListener),
    upstreams: diffUpstreams(before?.upstreams ?? [], after.upstreams),
  };
}

function diffPublicListener(before: PublicListenerConfig | undefined, after: PublicListenerConfig | undefined): PublicListenerChange {
  if (before === undefined) return after === undefined ? 'none' : 'open';
  if (after === undefined) return 'close';
  if (before.host !== after.host || before.port !== after.port || before.maxConnections !== after.maxConnections) return 'replace';
  return isSameJson(before, after) ? 'none' : 'update';
}

function diffUpstreams(before: readonly UpstreamConfig[], after: readonly UpstreamConfig[]): ConfigDiff['upstreams'] {
  const old = new Map(before.map((upstream) => [upstreamKey(upstream), upstream]));
  const wanted = new Map(after.map((upstream) => [upstreamKey(upstream), upstream]));
  return {
    close: before.filter((upstream) => !wanted.has(upstreamKey(upstream))),
    open: [...wanted.values()].filter((upstream) => !old.has(upstreamKey(upstream))),
    update: [...wanted.values()].filter((upstream) => {
      const known = old.get(upstreamKey(upstream));
      return known !== undefined && !isSameJson(known, upstream);
    }),
  };
}

/** Identifies a listener by its address and destination. Service names are equal when they differ only in case. */
export function upstreamKey(upstream: UpstreamConfig): string {
  const { connectTimeoutMs: _, ...fields } = upstream;
  const identity = { ...fields, service: foldName(upstream.service) };
  return JSON.stringify(Object.entries(identity).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function isSameJson(a: object, b: object): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
