import type { ExportedService } from '@lictor/protocol/internal';
import { defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { stringFlag } from '../../framework/flag-types.ts';
import { consistencyOf, serverFlags } from '../../framework/http-flags.ts';
import { columnize } from '../../text/columns.ts';
import { formatFlags } from '../acl/shared/output.ts';
import { printAs } from '../peering/shared.ts';

export const command = defineApiCommand({
  synopsis: 'List the exported services',
  usage: `
Usage: {program} services exported-services [options]

  Lists the exported services with the peers that get them.
`,
  flags: { filter: stringFlag('Show only what matches this expression over Service and Consumers.Peers.'), ...formatFlags, ...serverFlags },
  run: async ({ flags, io, client }) => {
    const { value } = await withErrorPrefix('Error reading exported services', () =>
      client().peering.exportedServices(consistencyOf(flags)),
    );
    const shown = flags.filter === '' ? value : await withErrorPrefix('Error while creating filter', () => filtered(value, flags.filter));
    const table = columnize([
      ['Service', 'Consumer Peers'],
      ...shown.map(({ Service, Consumers }) => [Service, Consumers.Peers.join(', ')]),
    ]);
    printAs(io, flags.format, shown, shown.length === 0 ? 'No exported services found' : table);
    return EXIT.ok;
  },
});

async function filtered(services: readonly ExportedService[], expression: string): Promise<readonly ExportedService[]> {
  const { compileFilter, exportedServiceFilterType } = await import('@lictor/mesh/internal');
  return services.filter(compileFilter(expression, exportedServiceFilterType));
}
