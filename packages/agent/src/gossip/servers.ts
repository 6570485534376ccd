import { joinHostPort } from '@lictor/base';
import { type KnownServer, type ServerSource, toApiCoordinate } from '@lictor/client-agent/internal';
import type { GossipPool } from '@lictor/gossip';
import { hostOfMember, isServerMember, type Member, portOfMember } from '@lictor/protocol/internal';
import type { DatacenterDirectory, MemberPool, ServerCandidates, WanServer } from '@lictor/server/internal';

// These functions present the servers among a pool's members to the parts of an agent that call them.

/** The other servers of this datacenter, for a server that forms or joins a cluster. */
export function candidatesOf(pool: GossipPool): ServerCandidates {
  return { addresses: () => serversOf(pool).map(({ address }) => address), onChange: (listener) => pool.onChange(listener) };
}

/** The members whose nodes the leader keeps in the catalog. */
export function memberPoolOf(pool: GossipPool, wasMember: (name: string) => boolean = () => false): MemberPool {
  return { members: () => pool.members(), onChange: (listener) => pool.onChange(listener), wasMember };
}

/** The servers that a client agent can call. */
export function serverSourceOf(pool: GossipPool): ServerSource {
  return {
    servers: () => serversOf(pool),
    onChange: (listener) => pool.onChange(listener),
    clusterSize: () => pool.members().filter(({ status }) => status === 'alive').length,
  };
}

function serversOf(pool: GossipPool): readonly KnownServer[] {
  return pool.members().flatMap((member) => {
    const port = portOfMember(member, 'port');
    if (member.status !== 'alive' || !isServerMember(member) || port === 0) return [];
    return [{ name: member.name, address: joinHostPort(hostOfMember(member), port) }];
  });
}

/** The servers of all datacenters, as the WAN pool knows them. */
export function datacentersOf(pool: GossipPool): DatacenterDirectory {
  return { servers: () => pool.members().flatMap((member) => toWanServer(pool, member) ?? []) };
}

function toWanServer(pool: GossipPool, member: Member): WanServer | undefined {
  const { name, tags, status } = member;
  const datacenter = tags['dc'] ?? '';
  const port = portOfMember(member, 'port');
  if (datacenter === '' || status === 'left' || port === 0) return undefined;
  const coordinate = pool.coordinateOf(name);
  return {
    name: nodeOf(name, datacenter),
    datacenter,
    address: joinHostPort(hostOfMember(member), port),
    isAlive: status === 'alive',
    coordinate: coordinate === undefined ? undefined : toApiCoordinate(coordinate),
    rttSeconds: pool.distance(pool.self.name, name),
  };
}

/** The node name in the name of a member of the WAN pool. */
export function nodeOf(name: string, datacenter: string): string {
  const suffix = `.${datacenter}`;
  return name.endsWith(suffix) ? name.slice(0, -suffix.length) : name;
}
