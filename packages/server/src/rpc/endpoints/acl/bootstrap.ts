import { aclsDisabled } from '@lictor/mesh/internal';
import { type AclToken, LictorError, rejected } from '@lictor/protocol/internal';
import type { SnapshotFiles } from '@lictor/raft/internal';
import { managementTokenRow } from '../../../acl/built-ins.ts';
import type { AclLeader } from '../../../acl/leader.ts';
import { presentToken } from '../../../acl/links.ts';
import { checkChosenId } from '../../../acl/token-writer.ts';
import { readSmallFile } from '../../../consensus/small-files.ts';
import { ACL_BOOTSTRAP, type AclBootstrapBody, bootstrapIndexOf, isTokenIdInUse } from '../../../fsm/commands/acl.ts';
import type { WriteEndpoints } from '../../types.ts';

/** An operator who writes the index of the last bootstrap into this file of the leader's data directory may bootstrap again. */
const RESET_FILE = 'acl-bootstrap-reset';

/** @param dataDir undefined when everything is in memory */
export function createAclBootstrapWrites(acl: AclLeader, dataDir: SnapshotFiles | undefined) {
  return {
    'ACL.Bootstrap': async ({ secret }, context) => {
      const { logger } = context;
      if (!acl.isPrimary) throw aclsDisabled();
      // A new cluster first writes `initial_management`, which counts as its bootstrap. Otherwise an early caller could bootstrap before
      // it.
      if (bootstrapIndexOf(context.reader()) === 0) await acl.initialize();
      const resetIndex = bootstrapIndexOf(context.reader());
      if (resetIndex > 0) await checkResetFile(dataDir, resetIndex);
      checkChosenId('SecretID', secret);
      if (isTokenIdInUse(context.reader(), secret))
        throw rejected('Provided token cannot be used because a token with that secret already exists.');
      const body: AclBootstrapBody = { row: managementTokenRow('Bootstrap Token (Global Management)', secret, context), resetIndex };
      const { index, result } = await context.propose<AclToken | null>(ACL_BOOTSTRAP, body);
      if (result === null) throw noLongerAllowed(bootstrapIndexOf(context.reader()));
      // A failed removal is harmless, because the index in the file is outdated now.
      if (resetIndex > 0)
        await dataDir?.remove(RESET_FILE).catch((error: unknown) => logger.warn(`could not remove ${RESET_FILE}`, { error }));
      logger.info('ACL bootstrap completed', { accessorID: result.AccessorID });
      return { index, value: presentToken(context.reader(), result) };
    },
  } satisfies WriteEndpoints;
}

async function checkResetFile(dataDir: SnapshotFiles | undefined, resetIndex: number): Promise<void> {
  const text = dataDir && (await readSmallFile(dataDir, RESET_FILE))?.trim();
  if (text === undefined) throw noLongerAllowed(resetIndex);
  // The error does not quote the file's content, because the caller is unauthenticated.
  if (!/^\d{1,16}$/.test(text))
    throw rejected(`Invalid bootstrap reset index (${RESET_FILE} must contain one number, reset index: ${resetIndex})`);
  if (Number(text) !== resetIndex) throw rejected(`Invalid bootstrap reset index (specified ${text}, reset index: ${resetIndex})`);
}

function noLongerAllowed(resetIndex: number): LictorError {
  return new LictorError('permission-denied', `Permission denied: ACL bootstrap no longer allowed (reset index: ${resetIndex})`);
}
