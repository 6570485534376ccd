import { type Clock, parseHostPortOr } from '@lictor/base';
import { GossipError, type Transport, type TransportHandlers } from '@lictor/gossip';
import { LictorError } from '@lictor/protocol/internal';
import type { FederatedServer, GossipMessage, SendGossip } from '@lictor/server/internal';

export interface GatewayTransportDeps {
  readonly clock: Clock;
  readonly direct: Transport;
  readonly send: SendGossip;
  /** Finds the server that has an address; undefined when none is known. */
  readonly locate: (address: string) => 'local' | FederatedServer | undefined;
}

/** The time for relaying one packet. It exceeds the connect timeout, so that the next gateway is tried when one does not answer. */
const PACKET_TIMEOUT_MS = 10_000;

/** Carries WAN gossip directly to the servers of this datacenter, through mesh gateways to the others, and never to an unknown address. */
export class GatewayTransport implements Transport {
  readonly #advertised: string;
  readonly #deps: GatewayTransportDeps;
  #handlers: TransportHandlers | undefined;

  constructor(advertised: string, deps: GatewayTransportDeps) {
    this.#advertised = advertised;
    this.#deps = deps;
  }

  start(handlers: TransportHandlers): Promise<string> {
    this.#handlers = handlers;
    return this.#deps.direct.start(handlers);
  }

  send(to: string, packet: Uint8Array): void {
    const server = this.#deps.locate(to);
    if (server === 'local') return this.#deps.direct.send(to, packet);
    this.#relay(server, 'packet', packet, PACKET_TIMEOUT_MS).catch(() => this.#handlers?.onTrouble('send-failed', to));
  }

  async exchange(to: string, request: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const server = this.#deps.locate(to);
    if (server === 'local') return this.#deps.direct.exchange(to, request, timeoutMs);
    const answer = await this.#relay(server, 'stream', request, timeoutMs);
    if (answer === undefined) throw new GossipError('unreachable', `${to} closed the stream without an answer`);
    return answer;
  }

  /** Returns the name unresolved, because the only host names in this pool are `server.DATACENTER`, which `locate` understands. */
  resolve(host: string): Promise<readonly string[]> {
    return Promise.resolve([host]);
  }

  stop(): Promise<void> {
    this.#handlers = undefined;
    return this.#deps.direct.stop();
  }

  /** Passes a message that came through a gateway to the pool. @returns the answer to a stream's request */
  async receive({ kind, from, bytes }: GossipMessage): Promise<Uint8Array | undefined> {
    const { host } = parseHostPortOr(from, 0);
    if (this.#handlers?.isAllowed(host) !== true) this.#handlers?.onTrouble('not-allowed', host);
    else if (kind === 'stream') return this.#handlers.onRequest(from, bytes);
    else this.#handlers.onPacket(from, bytes);
    return undefined;
  }

  async #relay(to: FederatedServer | undefined, kind: GossipMessage['kind'], bytes: Uint8Array, timeoutMs: number) {
    if (to === undefined) throw new GossipError('unreachable', 'other datacenters are reached only through mesh gateways');
    const late = new AbortController();
    const timer = this.#deps.clock.setTimer(timeoutMs, () => late.abort());
    try {
      return await this.#deps.send(to, { kind, from: this.#advertised, bytes }, late.signal);
    } catch (cause) {
      if (late.signal.aborted) throw new GossipError('timeout', `no answer from ${to.datacenter} within ${Math.round(timeoutMs)} ms`);
      throw new GossipError('unreachable', `cannot reach ${to.datacenter}: ${LictorError.from(cause).message}`, { cause });
    } finally {
      timer.cancel();
    }
  }
}
