import type { CallOptions, Clock, MetricLabels, Metrics, RpcMethod, ServerRpc } from '@lictor/protocol';
import { rulesOf } from '@lictor/protocol/internal';
import type { Consensus } from '../consensus/types.ts';
import type { DatacenterDirectory } from '../forward/datacenters.ts';
import { consulNameOf } from './consul-names.ts';
import { chargeKeptAnswers } from './kept-answer-charge.ts';

export interface CallTimesDeps {
  readonly clock: Clock;
  readonly metrics: Metrics;
  readonly consensus: Pick<Consensus, 'isLeader'>;
  readonly datacenters: DatacenterDirectory;
}

const METRIC = 'rpc.server.call';

/** Measures every call of `server` in `rpc.server.call`, while an operator has asked for that metric. */
export function withCallTimes(server: ServerRpc, datacenter: string, deps: CallTimesDeps): ServerRpc {
  const { clock, metrics } = deps;
  return {
    call: (method, request, options) => {
      if (metrics.isEnabled?.(METRIC) !== true || rulesOf(method) === undefined) return server.call(method, request, options);
      const startMs = clock.monotonic();
      const measure = (isErrored: boolean): MetricLabels => {
        const labels = labelsOf({ method, options: options ?? {}, isErrored }, datacenter, deps);
        metrics.addSample(METRIC, clock.monotonic() - startMs, labels);
        return labels;
      };
      return server.call(method, request, options).then(
        (reply) => {
          const labels = measure(false);
          const byRole = options?.wantsValidity === true && [{ ...labels, leader: 'false' }, { ...labels, leader: 'true' }];
          if (byRole === false) return reply;
          const onSent = (answers: number, tookMs: number): void => {
            for (let left = answers; left > 0; left--) metrics.addSample(METRIC, tookMs, byRole[Number(deps.consensus.isLeader)]);
          };
          return chargeKeptAnswers(reply, { clock, onSent });
        },
        (error: unknown) => {
          measure(true);
          throw error;
        },
      );
    },
  };
}

interface EndedCall {
  readonly method: RpcMethod;
  readonly options: CallOptions;
  readonly isErrored: boolean;
}

function labelsOf({ method, options, isErrored }: EndedCall, own: string, { consensus, datacenters }: CallTimesDeps): MetricLabels {
  const isRead = rulesOf(method)?.kind === 'read';
  const target = options.datacenter || own;
  // Callers can name any datacenter, and each name would make new series.
  const isKnown = target === own || datacenters.servers().some(({ datacenter }) => datacenter === target);
  return {
    method: consulNameOf(method),
    errored: String(isErrored),
    request_type: isRead ? 'read' : 'write',
    rpc_type: 'net/rpc',
    leader: String(consensus.isLeader),
    ...(isRead && { allow_stale: String(options.query?.consistency === 'stale'), blocking: String((options.query?.minIndex ?? 0) > 0) }),
    target_datacenter: isKnown ? target : 'unknown',
    locality: target === own ? 'local' : 'forwarded',
  };
}
