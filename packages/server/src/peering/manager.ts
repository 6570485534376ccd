import { setMaxListeners } from 'node:events';
import type { SecureContext } from 'node:tls';
import { oneAtATime } from '@lictor/base';
import {
  LictorError,
  type PeeringActivity,
  type PeeringEstablishRequest,
  type PeeringTokenRequest,
  rejected,
} from '@lictor/protocol/internal';
import type { ConnectCa } from '../connect-ca/manager.ts';
import type { LeaderTask } from '../consensus/leader-task.ts';
import type { Consensus } from '../consensus/types.ts';
import { findPeering } from '../fsm/commands/peering.ts';
import { isLivePeering, peeringSecretsTable, peeringsTable } from '../state/tables/peerings.ts';
import type { StateReader } from '../state/types.ts';
import { commit, type PeerChannel, type PeeringContext } from './context.ts';
import { answerExchange, endReservation, establishPeering, generatePeeringToken } from './establish.ts';
import { PeeringLink } from './link.ts';
import type { PeeringMessage } from './messages.ts';
import { ServerCertificate } from './server-certificate.ts';
import { PeeringStream } from './stream.ts';
import { matchesHash } from './token.ts';
import { StateWatches } from './watches.ts';

/** The part of peering that the `grpc_tls` port uses to accept peers. */
export interface PeeringPort {
  /**
   * Returns the TLS context for an SNI name. It is undefined for any name but the peering server name, and while this server does not lead.
   */
  secureContextFor(serverName: string): SecureContext | undefined;
  /** Takes a stream from a caller that is not authenticated yet. */
  accept(channel: PeerChannel): void;
}

export interface PeeringManagerDeps extends PeeringContext {
  readonly nodeName: string;
  readonly consensus: Pick<Consensus, 'barrier'>;
  /** Null when Connect is disabled. */
  readonly connectCa: Pick<ConnectCa, 'sign'> | null;
}

/** Runs a `PeeringLink` for every peering while this server leads, and accepts streams from the leaders of peers. */
export class PeeringManager implements LeaderTask, PeeringPort {
  readonly #deps: PeeringManagerDeps;
  readonly #certificate: ServerCertificate | null;
  readonly #links = new Map<string, PeeringLink>();
  readonly #establishing = new Set<string>();
  /** Orders the changes of establishment secrets in the accepting cluster, some of which take two commands. */
  readonly #inTurn = oneAtATime();
  #leadership: AbortController | undefined;

  constructor(deps: PeeringManagerDeps) {
    this.#deps = deps;
    this.#certificate = deps.connectCa && new ServerCertificate(deps.connectCa, deps);
  }

  start(): void {
    if (this.#leadership !== undefined) return;
    const { signal } = (this.#leadership = new AbortController());
    setMaxListeners(0, signal);
    void this.#follow(signal);
  }

  stop(): void {
    for (const link of this.#links.values()) link.stop();
    this.#links.clear();
    this.#leadership?.abort();
    this.#leadership = undefined;
  }

  generateToken(request: PeeringTokenRequest): Promise<string> {
    this.#requireReady();
    return this.#inTurn(() => generatePeeringToken(request, this.#deps));
  }

  async establish(request: PeeringEstablishRequest): Promise<void> {
    const signal = this.#requireReady();
    // Concurrent requests are refused, because the rollback of a failed one would undo the other.
    if (this.#establishing.has(request.PeerName)) throw new LictorError('conflict', 'this peering is being established by another request');
    this.#establishing.add(request.PeerName);
    await establishPeering(request, this.#deps, signal).finally(() => this.#establishing.delete(request.PeerName));
  }

  activity(): Readonly<Record<string, PeeringActivity>> {
    return Object.fromEntries([...this.#links].flatMap(([id, { activity }]) => (activity === undefined ? [] : [[id, activity]])));
  }

  secureContextFor(serverName: string): SecureContext | undefined {
    if (this.#leadership === undefined || !serverName.startsWith(`server.${this.#deps.datacenter}.peering.`)) return undefined;
    // The certificate is issued in the background. A handshake before that fails, and the peer tries again.
    void this.#certificate?.refresh();
    return this.#certificate?.secureContextFor(serverName);
  }

  accept(channel: PeerChannel): void {
    if (this.#leadership === undefined) return channel.close();
    const stream = new PeeringStream(channel, this.#deps.clock, this.#leadership.signal);
    this.#answerHandshake(stream).catch((error: unknown) => {
      this.#deps.logger.debug('a stream was not opened', { error: LictorError.from(error).message });
      stream.close();
    });
  }

  async #answerHandshake(stream: PeeringStream): Promise<void> {
    const request = await stream.receive();
    // Leadership is confirmed first: a deposed leader might not know a new peering, and would tell the peer that it was deleted.
    await this.#deps.consensus.barrier();
    stream.closed.throwIfAborted();
    if (request.type === 'exchange') stream.end(await this.#inTurn(() => answerExchange(request, this.#deps)));
    else if (request.type === 'open') await this.#inTurn(() => this.#open(request, stream));
    else stream.end({ type: 'refused', reason: 'a stream begins with a secret' });
  }

  async #open({ peerId, secret }: PeeringMessage<'open'>, stream: PeeringStream): Promise<void> {
    const reader = this.#deps.store.reader();
    const peering = findPeering(reader, peerId);
    if (peering === undefined || !isLivePeering(peering)) return stream.end({ type: 'terminate' });
    if (peering.Acceptor !== null || !matchesHash(secret, reader.get(peeringSecretsTable, peerId)?.Stream)) {
      return stream.end({ type: 'refused', reason: 'invalid peering stream secret' });
    }
    await endReservation(peerId, this.#deps);
    stream.closed.throwIfAborted();
    this.#reconcile(this.#deps.store.reader());
    this.#links.get(peerId)?.accept(stream);
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const { store, nodeName: node, logger } = this.#deps;
    const watches = new StateWatches<'peerings'>(store, signal);
    while (!signal.aborted) {
      watches.read('peerings', (reader) => this.#reconcile(reader));
      if (this.#links.size > 0) {
        void this.#certificate?.refresh();
        await commit(this.#deps, 'peering.leader', { node }).catch((error: unknown) =>
          logger.warn('could not record the leader for mesh gateways', { error }),
        );
      }
      await watches.changed();
    }
  }

  #reconcile(reader: StateReader): void {
    const gone = new Map(this.#links);
    for (const peering of reader.scan(peeringsTable)) {
      const link = this.#links.get(peering.ID) ?? new PeeringLink(peering, this.#deps);
      this.#links.set(peering.ID, link);
      gone.delete(peering.ID);
      link.update(peering, reader.get(peeringSecretsTable, peering.ID)?.Stream ?? '');
    }
    for (const [id, link] of gone) {
      link.stop();
      this.#links.delete(id);
    }
  }

  #requireReady(): AbortSignal {
    if (this.#certificate === null) throw rejected("connect.enabled must be set to true in the server's configuration for peering");
    if (this.#leadership === undefined) throw new LictorError('unavailable', 'the leader is not ready yet');
    return this.#leadership.signal;
  }
}
