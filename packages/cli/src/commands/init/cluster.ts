import { formatIp, parseIp } from '@lictor/pki/internal';
import { CommandFailure } from '../../framework/command.ts';

export interface ClusterNode {
  readonly role: 'server' | 'client';
  readonly name: string;
  /** An IP address in its canonical form. */
  readonly address: string;
}

/**
 * The nodes of one datacenter.
 *
 * 1. Names are DNS labels and addresses are IP addresses, so generated files and commands can contain both without escapes.
 * 2. No two nodes have the same name or address, and at least one is a server.
 */
export interface Cluster {
  readonly datacenter: string;
  /** The names of the servers that can form the cluster, oldest first. Other servers only join it, so they can never form a second one. */
  readonly firstServers: readonly string[];
  readonly nodes: readonly ClusterNode[];
}

/** The folder beside those of the nodes, with the secrets that no node gets. */
export const OPERATOR = 'operator';
export const HTTPS_PORT = 8501;

/** The fewest servers of which one can fail. */
const MIN_FIRST_SERVERS = 3;
const DEFAULT_DATACENTER = 'dc1';
/** Node identities of tokens allow no capitals. */
const LABEL = /^[a-z\d](?:[a-z\d-]*[a-z\d])?$/;
const MAX_NODE_NAME = 63;
/** `server.DATACENTER.consul` must fit into the 64 characters of a certificate's common name. */
const MAX_DATACENTER_NAME = 50;
/** Unspecified, multicast and broadcast addresses, and link-local and mapped ones of IPv6, in canonical form. */
const UNREACHABLE = /^(?:0\.|(?:22[4-9]|23\d|255)\.|::$|ff[\da-f]{2}:|fe[89ab][\da-f]:|::ffff:)/;

/** Parses `NAME=ADDRESS`. @param source the flag or file that errors name @throws CommandFailure */
export function parseNode(role: ClusterNode['role'], text: string, source: string): ClusterNode {
  const place = `${source} ${JSON.stringify(text)}`;
  const [, name, host] = /^([^=]*)=(.*)$/.exec(text) ?? [];
  if (name === undefined || host === undefined) throw new CommandFailure(`${place}: expected NAME=ADDRESS, such as s1=10.0.0.1`);
  validateLabel(name, MAX_NODE_NAME, place);
  if (name === OPERATOR) throw new CommandFailure(`${place}: the name ${OPERATOR} is reserved for the operator's folder`);
  const octets = parseIp(host.replace(/^\[(.*)\]$/, '$1'));
  const address = octets && formatIp(octets);
  if (address === undefined) throw new CommandFailure(`${place}: expected an IPv4 or IPv6 address, without a port`);
  if (UNREACHABLE.test(address)) throw new CommandFailure(`${place}: other nodes cannot reach an agent at this address`);
  return { role, name, address };
}

export function formatNode({ role, name, address }: ClusterNode): string {
  return `${role} ${name}=${address}`;
}

/**
 * Returns a new cluster, or the existing one with further nodes. A node that it has already changes nothing.
 * @param datacenter empty for that of the existing cluster, or else the default
 * @throws CommandFailure
 */
export function planCluster(existing: Cluster | undefined, datacenter: string, requested: readonly ClusterNode[]): Cluster {
  const nodes = [...(existing?.nodes ?? [])];
  for (const node of requested) {
    const other = nodes.find(({ name, address }) => name === node.name || address === node.address);
    if (other === undefined) nodes.push(node);
    else if (formatNode(other) !== formatNode(node)) {
      throw new CommandFailure(`The ${formatNode(node)} has the name or the address of the ${formatNode(other)}.`);
    }
  }
  const servers = serversOf({ nodes });
  if (servers.length === 0) throw new CommandFailure('A cluster needs a server. Name one with -server, or an existing cluster with -dir.');
  const networks = new Set(nodes.map(networkOf));
  if (networks.size > 1) throw new CommandFailure(`Nodes with ${[...networks].join(' and ')} addresses cannot reach each other.`);
  const cluster = { datacenter: datacenter || DEFAULT_DATACENTER, firstServers: servers.map(({ name }) => name), ...existing, nodes };
  validateLabel(cluster.datacenter, MAX_DATACENTER_NAME, `The datacenter ${JSON.stringify(cluster.datacenter)}`);
  if (datacenter !== '' && datacenter !== cluster.datacenter) {
    throw new CommandFailure(`This folder belongs to the datacenter ${cluster.datacenter}. Name another folder with -dir.`);
  }
  return cluster;
}

/**
 * Lets all servers take part in forming the cluster, if its first servers are too few or one has been removed. A single first server would
 * form a second cluster whenever it starts without data, and an incomplete set could not form one for restoring a backup.
 */
export function widenFirstServers(cluster: Cluster): Cluster {
  const { firstServers } = cluster;
  const names = serversOf(cluster).map(({ name }) => name);
  const remaining = firstServers.filter((name) => names.includes(name));
  const isSound = remaining.length >= Math.max(MIN_FIRST_SERVERS, firstServers.length);
  return isSound || names.length < Math.min(MIN_FIRST_SERVERS, firstServers.length)
    ? cluster
    : { ...cluster, firstServers: [...new Set([...remaining, ...names])] };
}

/** @throws CommandFailure */
export function mustFindNode({ nodes }: Cluster, name: string): ClusterNode {
  const node = nodes.find((each) => each.name === name);
  if (node === undefined) throw new CommandFailure(`There is no node ${JSON.stringify(name)}. The nodes are ${namesOf(nodes)}.`);
  return node;
}

export function namesOf(nodes: readonly ClusterNode[]): string {
  return nodes.map(({ name }) => name).join(', ');
}

/** Returns the names of all subfolders. */
export function holdersOf({ nodes }: Cluster): string[] {
  return [OPERATOR, ...nodes.map(({ name }) => name)];
}

export function serversOf({ nodes }: Pick<Cluster, 'nodes'>): ClusterNode[] {
  return nodes.filter(({ role }) => role === 'server');
}

export function isFirstServer({ firstServers }: Cluster, { role, name }: ClusterNode): boolean {
  return role === 'server' && firstServers.includes(name);
}

/** Returns a warning if the number of servers is a poor choice. */
export function warnOfServerCount(cluster: Cluster): string | undefined {
  const count = serversOf(cluster).length;
  if (count === 1) return 'the cluster stops when its only server fails. Use 3 or 5 servers in production.';
  return count % 2 === 0 ? `${count} servers survive no more failures than ${count - 1}. Use an odd number.` : undefined;
}

function validateLabel(name: string, maxLength: number, place: string): void {
  if (name.length <= maxLength && LABEL.test(name)) return;
  throw new CommandFailure(`${place}: a name has 1 to ${maxLength} lowercase letters, digits and inner hyphens`);
}

function networkOf({ address }: ClusterNode): string {
  if (address === '::1' || address.startsWith('127.')) return 'loopback';
  return address.includes(':') ? 'IPv6' : 'IPv4';
}
