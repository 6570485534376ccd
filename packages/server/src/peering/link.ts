import { type Backoff, backoffMs, type Metrics, sleep } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { LictorError, type PeeringActivity } from '@lictor/protocol/internal';
import { findPeering } from '../fsm/commands/peering.ts';
import { isLivePeering, type PeeringRow, trustBundlesTable } from '../state/tables/peerings.ts';
import { commit, type PeeringContext } from './context.ts';
import { handshake } from './dial.ts';
import { Exporter } from './exporter.ts';
import { Importer } from './importer.ts';
import { STREAM_HEARTBEAT_MS } from './limits.ts';
import type { PeeringStream } from './stream.ts';
import { requireValid } from './validate.ts';

const BACKOFF: Backoff = { firstMs: 250, maxMs: 8000, jitter: 0.5 };

type Job = (signal: AbortSignal) => Promise<void>;

/**
 * The leader's work for one peering: dialling, serving an accepted stream, or removing what was imported.
 *
 * 1. A new job aborts the previous job and waits for it, so a peering has at most one stream, and its imports have one writer.
 * 2. A stream lasts only as long as the secret that opened it.
 * 3. Imported services stay when a stream is lost, so the mesh goes on with the last known instances.
 */
export class PeeringLink {
  readonly #context: PeeringContext;
  #peering: PeeringRow;
  /** Identifies the current job: the stream secret of a live peering, or otherwise the peering's state. A change of it starts a new job. */
  #jobKey: string | undefined;
  #job = new AbortController();
  #done = Promise.resolve();
  #stream: PeeringStream | undefined;

  constructor(peering: PeeringRow, context: PeeringContext) {
    this.#peering = peering;
    this.#context = context;
  }

  get activity(): PeeringActivity | undefined {
    return this.#stream?.activity;
  }

  update(peering: PeeringRow, secret: string): void {
    this.#peering = peering;
    reportPeeringHealth(this.#context.metrics, peering, true);
    const jobKey = isLivePeering(peering) ? secret : peering.State;
    if (jobKey === this.#jobKey) return;
    this.#jobKey = jobKey;
    if (peering.State === 'DELETING') this.#stream?.end({ type: 'terminate' });
    if (!isLivePeering(peering)) this.#begin((signal) => this.#retry(signal, () => this.#reap(signal)));
    else if (peering.Acceptor !== null && secret !== '') this.#begin((signal) => this.#retry(signal, () => this.#dial(secret, signal)));
    else this.#begin(async () => (peering.State === 'ACTIVE' ? this.#setState('FAILING') : undefined));
  }

  /** Serves an incoming stream, whose secret the caller has verified. */
  accept(stream: PeeringStream): void {
    this.#begin(async () => {
      await stream.send({ type: 'opened' });
      await runPeeringSession(this.#peering, stream, this.#context);
      await this.#setState('TERMINATED');
    });
    this.#stream = stream;
  }

  stop(): void {
    reportPeeringHealth(this.#context.metrics, this.#peering, false);
    this.#endJob();
  }

  #endJob(): void {
    this.#job.abort();
    this.#stream?.close();
  }

  #begin(job: Job): void {
    this.#endJob();
    const { signal } = (this.#job = new AbortController());
    this.#done = this.#done.then(() => (signal.aborted ? undefined : job(signal))).catch((error: unknown) => this.#fail(error, signal));
  }

  /** Repeats `attempt` until it succeeds. The first attempt also has a pause, so that a new leader does not dial all its peers at once. */
  async #retry(signal: AbortSignal, attempt: () => Promise<void>): Promise<void> {
    const { clock, random } = this.#context;
    for (let attempts = 1; ; ) {
      await sleep(clock, backoffMs(BACKOFF, attempts, random), signal);
      const startMs = clock.monotonic();
      try {
        return await attempt();
      } catch (error) {
        await this.#fail(error, signal);
      }
      // An attempt that has lasted longer than the longest pause had a working stream, so the backoff starts again.
      attempts = clock.monotonic() - startMs > BACKOFF.maxMs ? 1 : attempts + 1;
    }
  }

  async #dial(secret: string, signal: AbortSignal): Promise<void> {
    const { ID, Name, Acceptor: acceptor } = this.#peering;
    const cluster = this.#context.store.reader().get(trustBundlesTable, Name);
    if (acceptor === null || cluster === undefined) return;
    const request = { type: 'open', peerId: acceptor.PeerID, secret } as const;
    const { stream, answer } = await handshake({ acceptor, cluster }, request, this.#context, signal);
    this.#stream = stream;
    if (answer.type === 'opened') await runPeeringSession(this.#peering, stream, this.#context);
    else stream.close();
    requireValid(answer.type === 'opened' || answer.type === 'terminate', 'answer');
    // The operator may have established the peering again with a new token meanwhile. The termination of the old one must not end the new
    // one.
    requireValid(findPeering(this.#context.store.reader(), ID)?.Acceptor?.PeerID === acceptor.PeerID, 'termination');
    await this.#setState('TERMINATED');
  }

  async #reap(signal: AbortSignal): Promise<void> {
    await new Importer(this.#peering, this.#context, signal).applyExports([]);
    await commit(this.#context, 'peering.remove', { id: this.#peering.ID });
  }

  /** Logs the failure of a job and marks the peering as failing. It never rejects. */
  async #fail(error: unknown, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    this.#context.logger.warn('peering has failed', { peer: this.#peering.Name, error: LictorError.from(error).message });
    // This write fails only when leadership is lost, and then the next leader sets the state.
    await this.#setState('FAILING').catch(() => undefined);
  }

  #setState(state: 'FAILING' | 'TERMINATED'): Promise<void> {
    return commit(this.#context, 'peering.state', { id: this.#peering.ID, state });
  }
}

/** As in Consul, the gauge is NaN for a peering that was never dialled or has ended, and on a server that no longer leads. */
function reportPeeringHealth(metrics: Metrics, { ID, Name, State }: PeeringRow, isLeading: boolean): void {
  const isExpected = isLeading && (State === 'ACTIVE' || State === 'FAILING');
  metrics.setGauge('peering.healthy', isExpected ? Number(State === 'ACTIVE') : Number.NaN, { peer_name: Name, peer_id: ID });
}

/**
 * Exports and imports services on an open stream; the dialling and the accepting side run the same code. It resolves when the peer has
 * deleted the peering.
 * @throws the reason why the stream has ended, after the last import has been committed or has failed
 */
async function runPeeringSession(peering: PeeringRow, stream: PeeringStream, context: PeeringContext): Promise<void> {
  const fail = (error: unknown): void => stream.close(error);
  try {
    await commit(context, 'peering.state', { id: peering.ID, state: 'ACTIVE' });
    context.logger.info('the stream to a peer is open', { peer: peering.Name });
    new Exporter(peering, stream, context).run().catch(fail);
    sendHeartbeats(stream, context).catch(fail);
    await receiveUntilTerminated(stream, new Importer(peering, context, stream.closed), new SliceQueue(context.clock));
  } finally {
    stream.close();
  }
}

async function sendHeartbeats(stream: PeeringStream, { clock }: PeeringContext): Promise<never> {
  for (;;) {
    await stream.send({ type: 'heartbeat' });
    await sleep(clock, STREAM_HEARTBEAT_MS, stream.closed);
  }
}

async function receiveUntilTerminated(stream: PeeringStream, importer: Importer, slices: SliceQueue): Promise<void> {
  for (;;) {
    const message = await stream.receive();
    if (message.type === 'terminate') return;
    if (message.type === 'cluster') await importer.applyCluster(message);
    else if (message.type === 'exports') await importer.applyExports(message.services);
    else if (message.type === 'service') await importer.applyService(message);
    else if (message.type === 'instances') await importer.applyInstances(message);
    else if (message.type !== 'heartbeat' && message.type !== 'unknown') {
      throw new LictorError('invalid-argument', `the peer has sent "${message.type}" on an open stream`);
    }
    // Without time slices, a run of buffered messages that cause no proposal would block the event loop.
    await slices.turn();
  }
}
