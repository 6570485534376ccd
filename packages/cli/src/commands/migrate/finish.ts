import { printable } from '@lictor/base';
import { type Cluster, findServingNodes, removeMigrationState } from '@lictor/migrate';
import { defineApiCommand, limitArguments, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag } from '../../framework/flags.ts';
import { print } from '../../framework/io.ts';
import { connectToConsul, consulFlags } from './consul-flags.ts';

const SHOWN_NODES = 10;

export const command = defineApiCommand({
  usage: `
Usage: {program} migrate finish -consul-http-addr ADDRESS [options]

  Removes the copies of nodes and the keys of \`migrate sync\` from both
  clusters, when all services run on one side. Stop the sync first. The data
  that it has copied to Lictor stays.
`,
  flags: {
    ...consulFlags,
    force: booleanFlag('Finish even if both sides have services. Without -consul-http-addr, clean only Lictor, for a Consul that is gone.'),
  },
  run: async ({ flags, args, io, client }) => {
    limitArguments(args, 0);
    await using consul = flags.force && flags['consul-http-addr'] === '' ? undefined : connectToConsul(flags, io);
    const clusters: readonly Cluster[] = [{ name: 'Lictor', client: client() }, ...(consul === undefined ? [] : [consul])];
    if (!flags.force) await withErrorPrefix('Nothing was removed', () => requireOneSide(clusters));
    for (const cluster of clusters) {
      const count = await withErrorPrefix(`Error cleaning ${cluster.name}`, () => removeMigrationState(cluster));
      print(io, `${cluster.name}: removed the keys of the sync, and ${count} ${count === 1 ? 'copy of a node' : 'copies of nodes'}.`);
    }
  },
});

async function requireOneSide(clusters: readonly Cluster[]): Promise<void> {
  const [inLictor = [], inConsul = []] = await Promise.all(clusters.map(findServingNodes));
  if (inLictor.length === 0 || inConsul.length === 0) return;
  const names = `${inConsul.slice(0, SHOWN_NODES).join(', ')}${inConsul.length > SHOWN_NODES ? ', ...' : ''}`;
  throw new Error(`both sides have services, which would no longer find each other. Move ${printable(names)} first, or use -force`);
}
