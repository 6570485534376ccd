import type { Peering } from '@lictor/protocol/internal';
import { defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { columnize } from '../../text/columns.ts';
import { formatFlags } from '../acl/shared/output.ts';
import { metaPairs, printAs } from './shared.ts';

export const command = defineApiCommand({
  synopsis: 'List the peerings',
  usage: `
Usage: {program} peering list [options]

  Lists the peerings with their states.
`,
  flags: formatFlags,
  run: async ({ flags, io, client }) => {
    const { value } = await withErrorPrefix('Error listing peerings', () => client().peering.list());
    const table = columnize([['Name', 'State', 'Imported Svcs', 'Exported Svcs', 'Meta'], ...value.map(toRow)]);
    printAs(io, flags.format, value, value.length === 0 ? 'There are no peering connections.' : table);
    return EXIT.ok;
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
