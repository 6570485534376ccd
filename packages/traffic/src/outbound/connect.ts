import type { TLSSocket } from 'node:tls';
import { LictorError } from '@lictor/protocol';
import type { HttpFailure } from '../http/exchange.ts';
import { type Choice, type Cluster, EMPTY_WAIT_MS } from './cluster.ts';
import type { Host } from './host.ts';

export interface ConnectOptions {
  readonly alpn?: readonly string[] | undefined;
  /** Gives up connecting. It has no effect on a socket that has been returned. */
  readonly signal?: AbortSignal | undefined;
}

const MAX_ATTEMPTS = 3;

/** Opens a connection of the caller's own to one of the cluster's hosts. */
export async function connectTo(cluster: Cluster, options: ConnectOptions): Promise<TLSSocket> {
  options.signal?.throwIfAborted();
  if (cluster.isEmpty) await waitForHost(cluster, options.signal);
  const tried: Host[] = [];
  let reason = cluster.config.emptyReason;
  while (tried.length < MAX_ATTEMPTS) {
    options.signal?.throwIfAborted();
    const refusal = cluster.deps.transport.refusal();
    if (refusal !== undefined) throw unavailable(refusal);
    const choice = cluster.pick(undefined, tried);
    if (choice === undefined || tried.includes(choice.host)) break;
    if (!cluster.isReady) throw unavailable('upstream overflow: max_connections is reached');
    const outcome = await dial(cluster, choice, options);
    if (!('kind' in outcome)) return outcome;
    tried.push(choice.host);
    reason = outcome.reason;
  }
  throw unavailable(reason);
}

export function unavailable(reason: string): LictorError {
  return new LictorError('unavailable', reason);
}

function waitForHost(cluster: Cluster, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve) => {
    const finish = (): void => {
      timer.cancel();
      cluster.waiting.delete(finish);
      signal?.removeEventListener('abort', finish);
      resolve();
    };
    const timer = cluster.deps.clock.setTimer(EMPTY_WAIT_MS, finish);
    cluster.waiting.add(finish);
    signal?.addEventListener('abort', finish);
  });
}

function dial(cluster: Cluster, choice: Choice, { alpn = [], signal }: ConnectOptions): Promise<TLSSocket | HttpFailure> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => reject(signal?.reason as Error);
    signal?.addEventListener('abort', onAbort);
    cluster.started(choice.host);
    cluster.deps.transport.dial(choice.host, alpn, (outcome) => {
      signal?.removeEventListener('abort', onAbort);
      if ('kind' in outcome) {
        cluster.record(choice, 503, true);
        cluster.finished(choice.host);
      } else {
        cluster.record(choice, 200);
        outcome.once('close', () => cluster.finished(choice.host));
        if (signal?.aborted === true) outcome.destroy();
      }
      resolve(outcome);
    });
  });
}
