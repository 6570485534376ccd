import { type Clock, joinHostPort, type Logger, type Timer } from '@lictor/base';
import { memberName } from '@lictor/client-agent/internal';
import type { RuntimeConfig } from '@lictor/config/internal';
import type { GossipPool } from '@lictor/gossip';
import { hostOfMember, isServerMember, type Member, portOfMember } from '@lictor/protocol/internal';

// These functions mirror the servers of the LAN pool into the WAN pool, which Consul calls flooding.

/** How often the WAN pool is compared with the LAN pool, as in Consul. */
const FLOOD_EVERY_MS = 60_000;

export interface FloodDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly lan: GossipPool;
  readonly wan: GossipPool;
  readonly config: RuntimeConfig;
}

/**
 * Joins the servers of the LAN pool in the WAN pool, so that only one of them has to join another datacenter.
 * @returns a function that stops the flooding
 */
export function floodJoin({ clock, logger, lan, wan, config }: FloodDeps): () => void {
  let timer: Timer | undefined;
  const trying = new Set<string>();
  const join = async (address: string): Promise<void> => {
    if (trying.has(address)) return;
    trying.add(address);
    const { joined } = await wan.join([address]);
    trying.delete(address);
    if (joined > 0) logger.info('joined a server of this datacenter in the WAN pool', { address });
  };
  const flood = (): void => {
    const known = new Set(wan.members().flatMap(({ name, status }) => (status === 'alive' ? [name] : [])));
    for (const member of lan.members()) {
      const address = wanAddressOf(member);
      if (address !== undefined && !known.has(memberName({ ...config, nodeName: member.name }, true))) void join(address);
    }
  };
  const tick = (): void => {
    timer = clock.setTimer(FLOOD_EVERY_MS, tick);
    flood();
  };
  const unsubscribe = lan.onChange(flood);
  tick();
  return () => {
    timer?.cancel();
    unsubscribe();
  };
}

/** Returns the WAN gossip address of a LAN member, or undefined unless the member is a living server with a WAN pool. */
export function wanAddressOf(member: Member): string | undefined {
  const port = portOfMember(member, 'wan_join_port');
  return member.status === 'alive' && isServerMember(member) && port > 0 ? joinHostPort(hostOfMember(member), port) : undefined;
}

/**
 * Removes a server from the WAN pool when it leaves or is reaped from the LAN pool, as after `force-leave`. A living server refutes this
 * and stays.
 * @returns a function that ends the subscription
 */
export function floodLeave(
  lan: Pick<GossipPool, 'onEvent'>,
  wan: Pick<GossipPool, 'member' | 'forceLeave'>,
  wanName: (name: string) => string,
): () => void {
  return lan.onEvent((event) => {
    const isForgotten = event.type === 'reap';
    if ((event.type !== 'leave' && !isForgotten) || !isServerMember(event.member)) return;
    const name = wanName(event.member.name);
    const status = wan.member(name)?.status;
    const isStillThere = isForgotten ? status !== undefined : status === 'alive' || status === 'failed';
    if (isStillThere) wan.forceLeave(name, { prune: isForgotten });
  });
}
