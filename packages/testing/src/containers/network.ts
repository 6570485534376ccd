import type { StartedNetwork as DockerNetwork } from 'testcontainers';
import { getContainerRuntimeClient, Network, StartedNetwork } from './testcontainers.ts';

export interface ClusterNetwork {
  readonly network: DockerNetwork;
  /** Returns another fixed address at each call. They count down from the subnet's end, because the engine assigns from its start. */
  readonly nextAddress: () => string;
}

const ATTEMPTS = 10;

/**
 * Creates a network in which agents keep their addresses while they are stopped or disconnected. Docker allows fixed addresses only in an
 * explicit subnet, so this lets it choose a free one for a temporary network, and then claims that. Another process can claim it first.
 */
export async function startNetwork(): Promise<ClusterNetwork> {
  const engine = await getContainerRuntimeClient();
  const inspectTemporary = async () => {
    await using temporary = await new Network().start();
    return await engine.network.getById(temporary.getId()).inspect();
  };
  for (let attempt = 1; ; attempt++) {
    const { Name, Labels = {}, IPAM } = await inspectTemporary();
    const Subnet = IPAM?.Config?.find((each) => each.Subnet?.includes('.'))?.Subnet ?? '';
    try {
      const created = await engine.network.create({ Name, Labels, IPAM: { Driver: 'default', Config: [{ Subnet }] } });
      let taken = 0;
      return { network: new StartedNetwork(engine, Name, created), nextAddress: () => beforeBroadcast(Subnet, ++taken) };
    } catch (error) {
      if (attempt === ATTEMPTS) throw error;
    }
  }
}

function beforeBroadcast(subnet: string, distance: number): string {
  const [first = '', prefixBits] = subnet.split('/');
  const address = Buffer.from(first.split('.').map(Number));
  address.writeUInt32BE(address.readUInt32BE() + 2 ** (32 - Number(prefixBits)) - 1 - distance);
  return address.join('.');
}
