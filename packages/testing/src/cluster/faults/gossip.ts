import type { SystemAdapters } from '@lictor/agent/internal';
import type { Clock, Random } from '@lictor/base';
import type { Link } from './links.ts';

type GossipTransport = Parameters<SystemAdapters['wrapGossip']>[0];

export interface FaultyGossipDeps {
  readonly clock: Clock;
  readonly random: Random;
  /** Returns the link to an address; undefined when it belongs to no agent of this cluster. */
  readonly linkTo: (address: string) => Link | undefined;
  /** Returns the address that streams to an agent must connect to. */
  readonly routeTo: (address: string) => string;
}

/** Wraps a gossip transport: datagrams are dropped and delayed at the sender, and streams go through relays. */
export function faultyGossip(inner: GossipTransport, { clock, random, linkTo, routeTo }: FaultyGossipDeps): GossipTransport {
  return {
    start: (handlers) => inner.start(handlers),
    send: (to, packet) => {
      const { isCut, isRefusing, delayMs, lossRate } = linkTo(to)?.faults ?? { isCut: false, isRefusing: false, delayMs: 0, lossRate: 0 };
      if (isCut || isRefusing || random.float() < lossRate) return;
      if (delayMs === 0) inner.send(to, packet);
      else clock.setTimer(delayMs, () => inner.send(to, packet));
    },
    exchange: (to, request, timeoutMs) => inner.exchange(routeTo(to), request, timeoutMs),
    resolve: (host) => inner.resolve(host),
    stop: () => inner.stop(),
  };
}
