import { ANONYMOUS_ACCESSOR_ID, GLOBAL_MANAGEMENT_POLICY_ID, GLOBAL_READ_ONLY_POLICY_ID } from '@lictor/protocol/internal';
import { CommandFailure, type Invocation, withErrorPrefix } from '../../../framework/command.ts';
import { type Flag, stringFlag } from '../../../framework/flags.ts';
import { printError } from '../../../framework/io.ts';
import type { AclCall } from './command.ts';

const UUID_LENGTH = 36;
const COLLECTIONS = { token: 'tokens', policy: 'policies', role: 'roles', 'binding rule': 'bindingRules' } as const;
type Kind = keyof typeof COLLECTIONS;

/** Built-in objects, whose name may stand for their ID. */
const BUILT_IN: ReadonlyMap<string, string> = new Map([
  ['token anonymous', ANONYMOUS_ACCESSOR_ID],
  ['policy global-management', GLOBAL_MANAGEMENT_POLICY_ID],
  ['policy builtin/global-read-only', GLOBAL_READ_ONLY_POLICY_ID],
]);

export function idFlag(kind: Kind): Flag<string> {
  return stringFlag(`Select the ${kind} by its ID, or by a unique prefix of it.`);
}

export const accessorFlags = {
  'accessor-id': stringFlag('Select the token by its accessor ID, by a unique prefix of it, or as "anonymous".'),
  id: stringFlag('Use -accessor-id instead. This is its old name.'),
};

/** Returns the whole ID for an ID, a unique prefix of one, or the name of a built-in object. */
export async function resolveId(call: AclCall, kind: Kind, prefix: string): Promise<string> {
  if (prefix === '') throw new CommandFailure('Must specify the -id parameter');
  const known = prefix.length === UUID_LENGTH ? prefix : BUILT_IN.get(`${kind} ${prefix}`);
  if (known !== undefined) return known;
  return withErrorPrefix(`Error determining ${kind} ID`, async () => {
    const id = await findByPrefix(call, kind, prefix);
    if (id === undefined) throw new Error(`No such ${kind} ID with prefix: ${prefix}`);
    return id;
  });
}

/** The ID of the policy or role that -id or -name selects. */
export async function selectedId(
  call: AclCall & { readonly flags: { readonly id: string; readonly name: string } },
  kind: 'policy' | 'role',
): Promise<string> {
  const { id, name } = call.flags;
  if (id !== '') return resolveId(call, kind, id);
  if (name === '') throw new CommandFailure('Must specify either the -id or -name parameters');
  return withErrorPrefix(`Error determining ${kind} ID`, async () => {
    const { value } = await call.client().acl[COLLECTIONS[kind]].findByName(name, call.query);
    if (value === undefined) throw new Error(`No such ${kind} with name: ${name}`);
    return value.ID;
  });
}

/** The accessor ID of the token that `accessorFlags` select. */
export async function selectedAccessor(call: AclCall & Invocation<typeof accessorFlags>): Promise<string> {
  const { 'accessor-id': accessor, id } = call.flags;
  if (accessor === '' && id === '') throw new CommandFailure('Must specify the -accessor-id parameter');
  if (accessor === '') printError(call.io, 'Use the -accessor-id parameter to specify token by Accessor ID');
  return resolveId(call, 'token', accessor || id);
}

/**
 * The accessor ID for the argument TOKEN. A secret looks like an accessor ID and may be given by mistake, so the argument is only compared
 * with known IDs, and is never sent or printed.
 */
export async function resolveTokenArgument(call: AclCall, token = ''): Promise<string> {
  if (token === '') throw new CommandFailure('Missing TOKEN argument: an accessor ID, a unique prefix of one, "self" or "anonymous"');
  if (token === 'anonymous' || token === ANONYMOUS_ACCESSOR_ID) return ANONYMOUS_ACCESSOR_ID;
  return withErrorPrefix('Error determining token ID', async () => {
    // A token may read itself without the permission to list all tokens.
    const { AccessorID: own } = (await call.client().acl.tokens.self(call.query)).value;
    const id = token === 'self' || token === own ? own : await findByPrefix(call, 'token', token);
    if (id === undefined)
      throw new Error('No accessor ID begins with TOKEN. If it is a secret, "acl token read -self" with that token shows its accessor ID.');
    return id;
  });
}

async function findByPrefix({ client, query }: AclCall, kind: Kind, prefix: string): Promise<string | undefined> {
  const { value } = await client().acl[COLLECTIONS[kind]].list(query);
  const ids = value.map((item) => ('AccessorID' in item ? item.AccessorID : item.ID)).filter((id) => id.startsWith(prefix));
  if (ids.length > 1) throw new Error(`Partial ${kind} ID is not unique`);
  return ids[0];
}
