import type { Clock, MetricLabels, Metrics } from '@lictor/base';
import { type QueryOptions, type RpcMethod, rulesOf, type ServerRpc } from '@lictor/protocol/internal';
import type { Consensus } from '../consensus/types.ts';
import type { DatacenterDirectory } from '../forward/datacenters.ts';
import { withCacheHitHooks } from './cache-hit-hooks.ts';

export interface CallTimesDeps {
  readonly clock: Clock;
  readonly metrics: Metrics;
  readonly consensus: Pick<Consensus, 'isLeader'>;
  readonly datacenters: DatacenterDirectory;
}

interface Call {
  readonly method: RpcMethod;
  readonly datacenter: string | undefined;
  readonly query: QueryOptions | undefined;
}

const RENAMED: { readonly [M in RpcMethod]?: string } = {
  'ACL.Bootstrap': 'ACL.BootstrapTokens',
  'ACL.ResolveToken': 'ACL.TokenRead',
  'ACL.TokenSelf': 'ACL.TokenRead',
  'Catalog.VirtualIp': 'Catalog.VirtualIPForService',
  'Event.Fire': 'Internal.EventFire',
  'Intention.Create': 'Intention.Apply',
  'Intention.Delete': 'Intention.Apply',
  'Intention.DeleteExact': 'Intention.Apply',
  'Intention.GetExact': 'Intention.Get',
  'Intention.Update': 'Intention.Apply',
  'Intention.UpsertExact': 'Intention.Apply',
  'Intention.Upstreams': 'Internal.IntentionUpstreams',
  'Operator.Keyring': 'Internal.KeyringOperation',
  'PreparedQuery.Create': 'PreparedQuery.Apply',
  'PreparedQuery.Delete': 'PreparedQuery.Apply',
  'PreparedQuery.Update': 'PreparedQuery.Apply',
  'Session.Create': 'Session.Apply',
  'Session.Destroy': 'Session.Apply',
};

/** Measures every call of `server` in `rpc.server.call`, while an operator has asked for that metric. */
export function withCallTimes(server: ServerRpc, datacenter: string, deps: CallTimesDeps): ServerRpc {
  const { clock, metrics } = deps;
  const measure = (call: Call, isErrored: boolean, tookMs: number, count = 1): void => {
    const labels = labelsOf(call, isErrored, datacenter, deps);
    for (let left = count; left > 0; left--) metrics.addSample('rpc.server.call', tookMs, labels);
  };
  return {
    call: (method, request, options) => {
      if (metrics.isEnabled?.('rpc.server.call') !== true || rulesOf(method) === undefined) return server.call(method, request, options);
      const call = { method, datacenter: options?.datacenter, query: options?.query };
      const startMs = clock.monotonic();
      return server.call(method, request, options).then(
        (reply) => {
          measure(call, false, clock.monotonic() - startMs);
          return withCacheHitHooks(reply, { clock, onSent: (answers, tookMs) => measure(call, false, tookMs, answers) });
        },
        (error: unknown) => {
          measure(call, true, clock.monotonic() - startMs);
          throw error;
        },
      );
    },
  };
}

function labelsOf({ method, datacenter, query }: Call, isErrored: boolean, own: string, deps: CallTimesDeps): MetricLabels {
  const isRead = rulesOf(method)?.kind === 'read';
  const target = datacenter || own;
  // Callers can name any datacenter, and each name would make new series.
  const isKnown = target === own || deps.datacenters.servers().some((server) => server.datacenter === target);
  return {
    method: consulNameOf(method),
    errored: String(isErrored),
    request_type: isRead ? 'read' : 'write',
    rpc_type: 'net/rpc',
    leader: String(deps.consensus.isLeader),
    ...(isRead && { allow_stale: String(query?.consistency === 'stale'), blocking: String((query?.minIndex ?? 0) > 0) }),
    target_datacenter: isKnown ? target : 'unknown',
    locality: target === own ? 'local' : 'forwarded',
  };
}

/** The name of a method in the labels of metrics: that of Consul's method for the same job, by which dashboards select. */
export function consulNameOf(method: RpcMethod): string {
  return RENAMED[method] ?? method;
}
