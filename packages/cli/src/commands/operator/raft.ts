import type { RaftServer } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, describeError, withErrorPrefix } from '../../framework/command.ts';
import { stringFlag } from '../../framework/flags.ts';
import { consistencyOf, serverFlags } from '../../framework/http-flags.ts';
import { print } from '../../framework/io.ts';
import { columnize } from '../../text/columns.ts';

const HEADER = ['Node', 'ID', 'Address', 'State', 'Voter', 'RaftProtocol', 'Commit Index', 'Trails Leader By'];

/** Older versions of Consul do not report a server's last index. */
type Peer = Omit<RaftServer, 'LastIndex'> & { readonly LastIndex?: number };

/** The misspelling is Consul's, and scripts may match it. */
const TRANSFER_FAILURE = 'Error transfering leadership: Failed to transfer leadership';

export const listPeersCommand = defineApiCommand({
  usage: `
Usage: {program} operator raft list-peers [options]

  Lists the servers of the Raft group and how far each one is behind the leader.
`,
  flags: serverFlags,
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const { Servers } = await withErrorPrefix('Error getting peers: Failed to retrieve raft configuration', () =>
      client().operator.raftConfiguration(consistencyOf(flags)),
    );
    const leaderIndex = Servers.find(({ Leader }) => Leader)?.LastIndex ?? 0;
    print(io, columnize([HEADER, ...Servers.map((server) => toRow(server, leaderIndex))]));
  },
});

export const removePeerCommand = defineApiCommand({
  usage: `
Usage: {program} operator raft remove-peer [options]

  Removes a server that will not come back from the Raft group, without
  contacting it. Use "force-leave" instead if that works.
`,
  flags: {
    ...serverFlags,
    address: stringFlag('Remove the server with this RPC address, as ip:port.', '', 'address'),
    id: stringFlag('Remove the server with this ID.', '', 'id'),
  },
  takesNoArguments: true,
  run: async ({ flags: { address, id }, io, client }) => {
    if (address === '' && id === '') throw new CommandFailure('Error removing peer: an address or id is required for the peer to remove');
    if (address !== '' && id !== '') throw new CommandFailure('Error removing peer: cannot give both an address and id');
    await withErrorPrefix('Error removing peer', () => client().operator.removeRaftPeer(address === '' ? { id } : { address }));
    print(io, address === '' ? `Removed peer with id ${JSON.stringify(id)}` : `Removed peer with address ${JSON.stringify(address)}`);
  },
});

export const transferLeaderCommand = defineApiCommand({
  usage: `
Usage: {program} operator raft transfer-leader [options]

  Makes another server the leader: the one given by -id, or any.
`,
  flags: { ...serverFlags, id: stringFlag('Make the server with this ID the leader.', '', 'id') },
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const { operator } = client();
    const isDone = await operator.transferLeader(flags.id).catch((error: unknown) => {
      throw new CommandFailure(`${TRANSFER_FAILURE} ${describeError(error)}`);
    });
    if (!isDone) throw new CommandFailure(TRANSFER_FAILURE);
    print(io, 'Success');
  },
});

function toRow(server: Peer, leaderIndex: number): string[] {
  const { Node, ID, Address, Leader, Voter, ProtocolVersion, LastIndex } = server;
  const behind = leaderIndex - (LastIndex ?? 0);
  const trails = Leader || LastIndex === undefined ? '-' : `${behind} ${behind === 1 ? 'commit' : 'commits'}`;
  const state = Leader ? 'leader' : 'follower';
  return [Node, ID, Address, state, String(Voter), ProtocolVersion || '<=1', LastIndex === undefined ? '-' : String(LastIndex), trails];
}
