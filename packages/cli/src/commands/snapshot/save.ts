import { createReadStream, createWriteStream } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { dirname, parse, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { syncFolderIfSupported, systemClock, systemRandom } from '@lictor/base/system';
import type { LictorClient } from '@lictor/sdk';
import { createArchiveCipher, verifyArchive } from '@lictor/server/internal';
import { defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { listFlag, stringFlag } from '../../framework/flags.ts';
import { consistencyOf, serverFlags } from '../../framework/http-flags.ts';
import { print } from '../../framework/io.ts';
import { fileArgument } from '../../snapshot/load.ts';

/** Only the owner may read a snapshot, because it contains private keys and tokens. */
const OWNER_ONLY = 0o600;

export const command = defineApiCommand({
  usage: `
Usage: {program} snapshot save [options] FILE

  Saves a point-in-time backup of server state. FILE appears only after the
  snapshot has been verified. The command needs a management token if ACLs are
  enabled.

      $ {program} snapshot save backup.snap
      $ {program} snapshot save -stale backup.snap
      $ {program} snapshot save -encrypt-to=age1... backup.snap.age
`,
  flags: {
    ...serverFlags,
    'append-filename': stringFlag('Add these parts to the file name, separated by commas: version, dc.'),
    'encrypt-to': listFlag('Encrypt the snapshot to this age public key. Repeat the flag for more keys.', 'key'),
  },
  // An interrupted run has to remove its temporary file.
  handlesSignals: true,
  run: async ({ flags, args, io, client }) => {
    const cipher = await withErrorPrefix('Error in -encrypt-to', () => createArchiveCipher(flags['encrypt-to'], systemClock));
    const { signal } = io;
    const connected = client();
    const file = await nameFile(fileArgument(args), flags['append-filename'], connected, signal);
    const path = resolve(io.cwd, file);
    // Each run creates its own file, so that it cannot write into the snapshot that an overlapping run has verified.
    const suffix = `.${Buffer.from(systemRandom.bytes(4)).toString('hex')}.unverified`;
    const unverified = path + suffix;
    const { body, meta } = await withErrorPrefix('Error saving snapshot', () =>
      connected.snapshot.save({ ...consistencyOf(flags), signal }),
    );
    try {
      await withErrorPrefix('Error writing unverified snapshot file', () =>
        pipeline(cipher.encrypt(body), createWriteStream(unverified, { flags: 'wx', mode: OWNER_ONLY, flush: true })),
      );
      await withErrorPrefix('Error verifying snapshot file', () =>
        verifyArchive(cipher.decrypt(createReadStream(unverified)), systemClock),
      );
      await withErrorPrefix(`Error renaming ${JSON.stringify(file + suffix)} to ${JSON.stringify(file)}`, () => rename(unverified, path));
    } finally {
      await rm(unverified, { force: true });
    }
    // Backups also go to write-only folders, which cannot be opened for a sync.
    await syncFolderIfSupported(dirname(path)).catch(() => undefined);
    print(io, `Saved and verified snapshot to index ${meta.index}`);
  },
});

async function nameFile(file: string, append: string, { operator, agent }: LictorClient, signal: AbortSignal): Promise<string> {
  const parts = append.split(',').filter((part) => part !== '');
  if (parts.length === 0) return file;
  const { ext } = parse(file);
  let stem = ext === '' ? file : file.slice(0, -ext.length);
  if (parts.includes('version')) {
    const health = await withErrorPrefix('Error fetching version of Consul agent Leader', () => operator.autopilotHealth({ signal }));
    stem += `-${health.Servers.find(({ Leader }) => Leader)?.Version ?? ''}`;
  }
  if (parts.includes('dc')) {
    const self = await withErrorPrefix('Error connecting to Consul agent and fetching datacenter/version', () => agent.self({ signal }));
    stem += `-${self.Config.Datacenter}`;
  }
  return stem + ext;
}
