import { resolve } from 'node:path';
import { defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { serverFlags } from '../../framework/http-flags.ts';
import { print } from '../../framework/io.ts';
import { checkArchive, readArchiveFile } from '../../snapshot/load.ts';
import { fileArgument } from './file-argument.ts';

export const command = defineApiCommand({
  synopsis: "Restores a snapshot of the servers' state",
  usage: `
Usage: {program} snapshot restore [options] FILE

  Replaces all data of the servers (KV, catalog, sessions, intentions, config
  entries and the CA) with the data of a snapshot. Use it after a disaster or to
  fill a new cluster. It needs a management token if ACLs are enabled.
`,
  flags: serverFlags,
  run: async ({ args, io, client }) => {
    const file = fileArgument(args);
    const path = resolve(io.cwd, file);
    const { snapshot } = client();
    const archive = await readArchiveFile(path, file);
    try {
      await withErrorPrefix('Error restoring snapshot', () => snapshot.restore(archive));
    } catch (error) {
      // The server checks the archive before it changes anything. The check here only reports a damaged file as `snapshot inspect` does.
      await checkArchive(archive);
      throw error;
    }
    print(io, 'Restored snapshot');
    return EXIT.ok;
  },
});
