import type { Transport } from '@lictor/raft/internal';
import type { ServerDirectory } from './directory.ts';
import type { RouteTo } from './network.ts';

/** The transport of a server without a network. */
export const noTransport: Transport = {
  start: () => Promise.resolve(),
  setPeers: () => undefined,
  send: () => undefined,
  sendSnapshot: () => Promise.resolve(false),
  stop: () => Promise.resolve(),
};

/** Connects to peers at the addresses that `routeTo` gives. */
export function withRoutes(transport: Transport, routeTo: RouteTo): Transport {
  return {
    start: (handler) => transport.start(handler),
    setPeers: (addresses) => transport.setPeers(new Map([...addresses].map(([id, address]) => [id, routeTo(address)]))),
    send: (message) => transport.send(message),
    sendSnapshot: (message, snapshot) => transport.sendSnapshot(message, snapshot),
    stop: () => transport.stop(),
  };
}

/**
 * Connects to each peer at the address in its latest heartbeat, and at the one in the Raft membership only when there is no heartbeat. Members
 * of the cluster are connected even when the membership lacks them: a server that has just joined has no membership yet, and still has to
 * answer vote requests.
 */
export function withLiveAddresses(transport: Transport, directory: ServerDirectory, clusterId: string): Transport {
  let known: ReadonlyMap<string, string> = new Map();
  let unsubscribe = (): void => undefined;
  const update = (): void => {
    const peers = new Map(known);
    for (const member of directory.members()) {
      if (member.status === 'alive' && (known.has(member.id) || member.clusterId === clusterId)) peers.set(member.id, member.rpcAddress);
    }
    transport.setPeers(peers);
  };
  return {
    start: async (handler) => {
      await transport.start(handler);
      unsubscribe = directory.onChange(update);
      update();
    },
    setPeers: (addresses) => {
      known = addresses;
      update();
    },
    send: (message) => transport.send(message),
    sendSnapshot: (message, snapshot) => transport.sendSnapshot(message, snapshot),
    stop: () => {
      unsubscribe();
      return transport.stop();
    },
  };
}
