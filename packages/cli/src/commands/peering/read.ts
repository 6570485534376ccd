import type { Peering } from '@lictor/protocol/internal';
import { defineApiCommand } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { formatGoTime } from '../../text/dates.ts';
import { fieldLines, formatFlags, section } from '../acl/shared/output.ts';
import { metaPairs, nameFlag, printAs, readPeering, requireFlag } from './shared.ts';

export const command = defineApiCommand({
  synopsis: 'Show a peering',
  usage: `
Usage: {program} peering read [options] -name=PEER

  Shows the state of a peering and of its stream.
`,
  flags: { name: nameFlag, ...formatFlags },
  run: async ({ flags, io, client }) => {
    const name = requireFlag(flags, 'name');
    const peering = await readPeering(client(), name);
    printAs(io, flags.format, peering, render(peering).join('\n'));
    return EXIT.ok;
  },
});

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
