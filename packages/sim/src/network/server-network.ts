import type { Clock, Logger } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import {
  type ClusterNetwork,
  decodeHeartbeat,
  encodeHeartbeat,
  type HeartbeatTransport,
  selfRecord,
  type ServerConfig,
  ServerDiscovery,
  type ServerHeartbeat,
  withLiveAddresses,
} from '@lictor/server/internal';
import { peerCalls } from './peer-calls.ts';
import { raftTransport } from './raft-transport.ts';
import { detach, type Host, hostAt, slotOf, type VirtualNetwork } from './virtual-network.ts';

const HEARTBEAT_TIMEOUT_MS = 1000;
const ENCODED_RATE = 0.1;

/** The network as one server process sees it. */
export function serverNetwork(
  network: VirtualNetwork,
  host: Host,
  config: ServerConfig,
  deps: { readonly clock: Clock; readonly logger: Logger },
): ClusterNetwork {
  if (config.network === null) throw new Error('a simulated server needs a network');
  const candidates = { addresses: () => network.seeds, onChange: () => () => undefined };
  const discovery = new ServerDiscovery(selfRecord(config, deps.clock), {
    ...deps,
    candidates,
    transport: heartbeatTransport(network, host),
  });
  host.answerHeartbeat = (heartbeat) => discovery.answer(heartbeat);
  return {
    discovery,
    remote: peerCalls(network, host),
    toDatacenter: () => peerCalls(network, host),
    createTransport: (clusterId) => withLiveAddresses(raftTransport(network, host, clusterId), discovery, clusterId),
    serve: ({ ofServers, ofAgents }) => {
      host.serve = ofServers;
      host.serveAgents = ofAgents;
    },
    listen: () => {
      network.hosts.set(config.rpcAddress, host);
      return Promise.resolve();
    },
    reloadTls: () => undefined,
    drain: () => Promise.resolve(),
    stop: () => {
      discovery.stop();
      detach(network, host);
      return Promise.resolve();
    },
  };
}

function heartbeatTransport(network: VirtualNetwork, host: Host): HeartbeatTransport {
  const { scheduler, links } = network;
  return {
    exchange: async (address, heartbeat) => {
      // Production's encoding costs more than the rest of a simulated heartbeat, so only some are encoded.
      const bytes = network.random.float() < ENCODED_RATE ? encodeHeartbeat(heartbeat) : heartbeat;
      await scheduler.wait(links.delayMs(), undefined);
      const to = slotOf(address);
      const other = hostAt(network, address);
      if (other === undefined || links.isCut(host.slot, to)) throw await connectionTimeout(network, host);
      const answered = await new Promise<Uint8Array | ServerHeartbeat | LictorError | undefined>((resolve) => {
        scheduler.at(HEARTBEAT_TIMEOUT_MS, undefined, () => resolve(undefined));
        scheduler.at(0, other.owner, () => resolve(answerOf(other, bytes)));
      });
      await scheduler.wait(links.delayMs(), host.owner);
      if (answered instanceof LictorError) throw answered;
      if (answered === undefined || links.isCut(to, host.slot)) throw await connectionTimeout(network, host);
      const answer = answered instanceof Uint8Array ? decodeHeartbeat(answered) : answered;
      network.observer.answered(heartbeat, answer);
      return answer;
    },
  };
}

function answerOf(host: Host, heartbeat: Uint8Array | ServerHeartbeat): Uint8Array | ServerHeartbeat | LictorError {
  try {
    if (host.answerHeartbeat === undefined) throw new LictorError('unavailable', 'this server does not accept joins yet');
    return heartbeat instanceof Uint8Array
      ? encodeHeartbeat(host.answerHeartbeat(decodeHeartbeat(heartbeat)))
      : host.answerHeartbeat(heartbeat);
  } catch (thrown) {
    return LictorError.from(thrown);
  }
}

async function connectionTimeout({ scheduler, random }: VirtualNetwork, { owner }: Host): Promise<LictorError> {
  await scheduler.wait(random.float() * HEARTBEAT_TIMEOUT_MS, owner);
  return new LictorError('unavailable', 'no answer');
}
