import { SliceQueue } from '@lictor/base/system';
import { FakeClock } from '@lictor/base/testing';
import {
  type AclPolicy,
  aclPolicy,
  type AclReplicaHashes,
  type AclRole,
  aclRole,
  type AclToken,
  aclToken,
  decode,
} from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { changeBatches } from './changes.ts';

const ROWS: Readonly<Record<string, AclPolicy | AclRole | AclToken>> = {
  p: decode(aclPolicy, { ID: 'p', Hash: 'listed' }),
  r: decode(aclRole, { ID: 'r', Hash: 'listed', Policies: [{ ID: 'p' }] }),
  t: decode(aclToken, { AccessorID: 't', Hash: 'listed', Roles: [{ ID: 'r' }] }),
};

/** The first letter of an id is that of its kind. */
function listOf(...ids: string[]): AclReplicaHashes {
  const of = (letter: string) => ids.filter((id) => id.startsWith(letter)).map((id) => [id, 'listed'] as const);
  return { policy: of('p'), role: of('r'), token: of('t') };
}

async function batchesOf(local: AclReplicaHashes, remote: AclReplicaHashes, rows = ROWS): Promise<string[]> {
  const batches: string[] = [];
  const slices = new SliceQueue(new FakeClock());
  for await (const batch of changeBatches(local, remote, (_kind, ids) => Promise.resolve(ids.map((id) => rows[id] ?? null)), slices)) {
    batches.push(
      batch
        .map(({ deleted, policy, role, token }) => (deleted ? `-${deleted.id}` : (policy?.ID ?? role?.ID ?? token?.AccessorID)))
        .join(' '),
    );
  }
  return batches;
}

describe('the changes of a round', () => {
  it('begin with deleted tokens, have a token after its roles and policies, and delete those last', async () => {
    expect(await batchesOf(listOf('p0', 'r0', 't0'), listOf('p', 'r', 't'))).toEqual(['-t0', 'p r t -r0 -p0']);
  });

  it('are none for equal hashes', async () => {
    expect(await batchesOf(listOf('p', 'r', 't'), listOf('p', 'r', 't'))).toEqual([]);
  });

  it('include rows that link to a deleted policy', async () => {
    expect(await batchesOf(listOf(), listOf('r', 't'))).toEqual(['r t']);
  });

  it('leave out a role that got a policy which is newer than the list, and its tokens', async () => {
    const r = decode(aclRole, { ID: 'r', Hash: 'newer', Policies: [{ ID: 'p2' }] });
    expect(await batchesOf(listOf(), listOf('p', 'r', 't'), { ...ROWS, r })).toEqual(['p']);
  });
});
