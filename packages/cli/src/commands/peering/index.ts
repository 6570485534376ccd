import type { Peering } from '@lictor/protocol/internal';
import { defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { stringFlag } from '../../framework/flags.ts';
import { print } from '../../framework/io.ts';
import { columnize } from '../../text/columns.ts';
import { formatGoTime } from '../../text/dates.ts';
import { fieldLines, formatFlags, section } from '../acl/shared/output.ts';
import { commaSeparated, metaFlag, metaPairs, nameFlag, printAs, readPeering, requireFlag } from './shared.ts';

export const generateTokenCommand = defineApiCommand({
  usage: `
Usage: {program} peering generate-token [options] -name=PEER

  Prints a secret token for "peering establish" in the other cluster. Earlier
  tokens for this name become invalid.
`,
  flags: {
    name: nameFlag,
    meta: metaFlag,
    'server-external-addresses': stringFlag('Let the peer dial these comma-separated addresses, such as that of a load balancer.'),
    ...formatFlags,
  },
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const name = requireFlag(flags, 'name');
    const request = { PeerName: name, Meta: flags.meta, ServerExternalAddresses: commaSeparated(flags['server-external-addresses']) };
    const token = await withErrorPrefix(`Error generating peering token for ${name}`, () => client().peering.generateToken(request));
    printAs(io, flags.format, { PeeringToken: token }, token);
  },
});

export const establishCommand = defineApiCommand({
  usage: `
Usage: {program} peering establish [options] -name=PEER -peering-token=TOKEN

  Dials the cluster that has made the token. A token can be used once.
`,
  flags: { name: nameFlag, 'peering-token': stringFlag('The token from the other cluster. Required.'), meta: metaFlag },
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const name = requireFlag(flags, 'name');
    const request = { PeerName: name, PeeringToken: requireFlag(flags, 'peering-token'), Meta: flags.meta };
    await withErrorPrefix(`Error establishing peering for ${name}`, () => client().peering.establish(request));
    print(io, `Successfully established peering connection with ${name}`);
  },
});

export const listCommand = defineApiCommand({
  usage: `
Usage: {program} peering list [options]

  Lists the peerings with their states.
`,
  flags: formatFlags,
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const { value } = await withErrorPrefix('Error listing peerings', () => client().peering.list());
    const table = columnize([['Name', 'State', 'Imported Svcs', 'Exported Svcs', 'Meta'], ...value.map(toRow)]);
    printAs(io, flags.format, value, value.length === 0 ? 'There are no peering connections.' : table);
  },
});

export const readCommand = defineApiCommand({
  usage: `
Usage: {program} peering read [options] -name=PEER

  Shows the state of a peering and of its stream.
`,
  flags: { name: nameFlag, ...formatFlags },
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const name = requireFlag(flags, 'name');
    const peering = await readPeering(client(), name);
    printAs(io, flags.format, peering, render(peering).join('\n'));
  },
});

export const exportedServicesCommand = defineApiCommand({
  usage: `
Usage: {program} peering exported-services [options] -name=PEER

  Lists the services that this cluster exports to a peer.
`,
  flags: { name: nameFlag, ...formatFlags },
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const name = requireFlag(flags, 'name');
    const services = (await readPeering(client(), name)).StreamStatus.ExportedServices ?? [];
    printAs(
      io,
      flags.format,
      services.map((ID) => ({ ID })),
      services.join('\n'),
    );
  },
});

export const deleteCommand = defineApiCommand({
  usage: `
Usage: {program} peering delete [options] -name=PEER

  Revokes a peering immediately, and removes the services that were
  imported from it. The peer sees the peering as TERMINATED.
`,
  flags: { name: nameFlag },
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const name = requireFlag(flags, 'name');
    await withErrorPrefix(`Error deleting peering for ${name}`, () => client().peering.delete(name));
    print(io, `Successfully submitted peering connection, ${name}, for deletion`);
  },
});

function toRow(peering: Peering): string[] {
  const { ImportedServices, ExportedServices } = peering.StreamStatus;
  return [
    peering.Name,
    peering.State,
    String(ImportedServices?.length ?? 0),
    String(ExportedServices?.length ?? 0),
    metaPairs(peering).join(','),
  ];
}

function render(peering: Peering): readonly string[] {
  const { StreamStatus: status } = peering;
  const time = (at: string | null): string => (at === null ? '<nil>' : formatGoTime(at));
  return [
    ...fieldLines([
      ['Name', peering.Name],
      ['ID', peering.ID],
      ['DeletedAt', peering.DeletedAt],
      ['State', peering.State],
    ]),
    ...section('Meta', metaPairs(peering), '    '),
    '',
    `Peer ID:               ${peering.PeerID ?? ''}`,
    `Peer Server Name:      ${peering.PeerServerName ?? ''}`,
    `Peer CA Pems:          ${peering.PeerCAPems?.length ?? 0}`,
    ...section('Peer Server Addresses', peering.PeerServerAddresses ?? [], '    '),
    '',
    `Imported Services: ${status.ImportedServices?.length ?? 0}`,
    `Exported Services: ${status.ExportedServices?.length ?? 0}`,
    '',
    `Last Heartbeat:    ${time(status.LastHeartbeat)}`,
    `Last Send:         ${time(status.LastSend)}`,
    `Last Receive:      ${time(status.LastReceive)}`,
    '',
    `Create Index: ${peering.CreateIndex}`,
    `Modify Index: ${peering.ModifyIndex}`,
  ];
}
