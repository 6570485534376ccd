import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { booleanFlag } from '../../framework/flag-types.ts';
import { print } from '../../framework/io.ts';
import { findServingNodes, removeTraces } from '../../migrate/finish.ts';
import type { Side } from '../../migrate/side.ts';
import { printable } from '../../text/printable.ts';
import { connectToConsul, consulFlags } from './consul-flags.ts';

const SHOWN_NODES = 10;

export const command = defineApiCommand({
  synopsis: 'Remove what a sync has left in both clusters',
  usage: `
Usage: {program} migrate finish -consul-http-addr ADDRESS [options]

  Removes the copies of nodes and the keys of \`migrate sync\` from both
  clusters, when all services run on one side. Stop the sync first. The data
  that it has copied to Lictor stays.
`,
  flags: {
    ...consulFlags,
    force: booleanFlag(
      'Finish although both sides have services. Without -consul-http-addr, clean only Lictor, for a Consul that is gone.',
    ),
  },
  run: async ({ flags, args, io, client }) => {
    if (args.length > 0) throw new CommandFailure(`Too many arguments (expected 0, got ${args.length})`);
    await using consul = flags.force && flags['consul-http-addr'] === '' ? undefined : connectToConsul(flags, io);
    const sides: readonly Side[] = [{ name: 'Lictor', client: client() }, ...(consul === undefined ? [] : [consul])];
    if (!flags.force) await withErrorPrefix('Nothing was removed', () => requireOneSide(sides));
    for (const side of sides) {
      const count = await withErrorPrefix(`Error cleaning ${side.name}`, () => removeTraces(side));
      print(io, `${side.name}: removed the keys of the sync, and ${count} ${count === 1 ? 'copy of a node' : 'copies of nodes'}.`);
    }
    return EXIT.ok;
  },
});

async function requireOneSide(sides: readonly Side[]): Promise<void> {
  const [inLictor = [], inConsul = []] = await Promise.all(sides.map(findServingNodes));
  if (inLictor.length === 0 || inConsul.length === 0) return;
  const names = `${inConsul.slice(0, SHOWN_NODES).join(', ')}${inConsul.length > SHOWN_NODES ? ', ...' : ''}`;
  throw new Error(`both sides have services, which would no longer find each other. Move ${printable(names)} first, or use -force`);
}
