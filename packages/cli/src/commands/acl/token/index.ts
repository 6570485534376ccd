import { formatDuration } from '@lictor/protocol/internal';
import type { ApiToken, TokenInput } from '@lictor/sdk';
import { CommandFailure, type Invocation, withErrorPrefix } from '../../../framework/command.ts';
import { booleanFlag, durationFlag, listFlag, stringFlag } from '../../../framework/flags.ts';
import { print } from '../../../framework/io.ts';
import { type AclCall, defineAclCommand, loadSecret } from '../shared/command.ts';
import { addLinks, addNodeIdentities, addServiceIdentities, grantFlags, loadGrants, roleLinkFlags } from '../shared/grants.ts';
import { accessorFlags, selectedAccessor } from '../shared/ids.ts';
import { outputFlags, show } from '../shared/output.ts';
import { templateFlags, templateUpdateFlags, updatedTemplates } from '../shared/templates.ts';
import { renderToken, renderTokenList } from './render.ts';

const listFlags = {
  ...grantFlags,
  ...roleLinkFlags,
  'append-policy-id': listFlag('Like -policy-id, but add to the current list.'),
  'append-policy-name': listFlag('Like -policy-name, but add to the current list.'),
  'append-role-id': listFlag('Like -role-id, but add to the current list.'),
  'append-role-name': listFlag('Like -role-name, but add to the current list.'),
  'append-service-identity': listFlag('Like -service-identity, but add to the current list.'),
  'append-node-identity': listFlag('Like -node-identity, but add to the current list.'),
  'merge-policies': booleanFlag('Add the given policies to the current ones. Use the -append flags instead.'),
  'merge-roles': booleanFlag('Add the given roles to the current ones. Use the -append flags instead.'),
  'merge-service-identities': booleanFlag('Add the given service identities to the current ones. Use the -append flags instead.'),
  'merge-node-identities': booleanFlag('Add the given node identities to the current ones. Use the -append flags instead.'),
};
type ListName = keyof typeof grantFlags | keyof typeof roleLinkFlags;

export const createCommand = defineAclCommand({
  usage: `
Usage: {program} acl token create [options]

  Creates a token that has at least one policy, role, identity or templated
  policy, and prints it with its secret.

      $ {program} acl token create -service-identity web
      $ {program} acl token create -policy-name deploy -expires-ttl 1h
`,
  flags: {
    ...outputFlags,
    ...grantFlags,
    ...roleLinkFlags,
    ...templateFlags,
    description: stringFlag('Set the description of the token.'),
    accessor: stringFlag('Use this UUID as the accessor ID. Default: a random one.'),
    secret: stringFlag('Use this UUID as the secret: as text, as @FILE, or - for standard input. Default: a random one.'),
    local: booleanFlag('Make the token valid only in this datacenter.'),
    'expires-ttl': durationFlag('Let the token expire after this time. Default: never.'),
  },
  run: async (call) => {
    const { flags, io, client } = call;
    const grants = {
      ...(await loadGrants(call)),
      Roles: await addLinks(call, 'role', { names: flags['role-name'], ids: flags['role-id'] }),
    };
    if (Object.values(grants).flat().length === 0) {
      throw new CommandFailure(
        'Cannot create a token without specifying -policy-name, -policy-id, -role-name, -role-id, -service-identity, -node-identity, -templated-policy, or -templated-policy-file at least once',
      );
    }
    const input = {
      AccessorID: flags.accessor,
      SecretID: await loadSecret(flags.secret, io),
      Description: flags.description,
      Local: flags.local,
      ...(flags['expires-ttl'] !== 0 && { ExpirationTTL: formatDuration(flags['expires-ttl']) }),
      ...grants,
    };
    const created = await withErrorPrefix('Failed to create new token', () => client().acl.tokens.create(input));
    show(call, created, renderToken);
  },
});

export const readCommand = defineAclCommand({
  usage: `
Usage: {program} acl token read [options]

  Shows a token. Every token may read itself with -self.

      $ {program} acl token read -self
      $ {program} acl token read -accessor-id 6a1253d2 -expanded
`,
  flags: {
    ...outputFlags,
    ...accessorFlags,
    self: booleanFlag('Show the token that this command uses.'),
    expanded: booleanFlag('Also show the rules of its policies, roles and identities.'),
  },
  run: async (call) => {
    const { flags, client, query } = call;
    if (flags.self && flags.expanded)
      throw new CommandFailure('Cannot use both -expanded and -self. Instead, use -expanded and -accessor-id=<accessor id>.');
    const id = flags.self ? 'self' : await selectedAccessor(call);
    await withErrorPrefix('Error reading token', async () => {
      const { tokens } = client().acl;
      if (!flags.expanded) return show(call, (await tokens.read(id, query)).value, renderToken);
      const { renderExpandedToken } = await import('./render-expanded.ts');
      show(call, (await tokens.readExpanded(id, query)).value, renderExpandedToken);
    });
  },
});

export const listCommand = defineAclCommand({
  usage: `
Usage: {program} acl token list [options]

  Lists the tokens. Their secrets are shown only to a token that may write
  ACLs.
`,
  flags: outputFlags,
  run: async (call) => {
    const { client, query } = call;
    const { value } = await withErrorPrefix('Failed to retrieve the token list', () => client().acl.tokens.list(query));
    show(call, value, renderTokenList);
  },
});

export const updateCommand = defineAclCommand({
  usage: `
Usage: {program} acl token update [options]

  Changes a token and keeps what no flag names. A flag such as -policy-name
  replaces the current list, and empties it when its value is empty. The
  -append flags add to the list.

      $ {program} acl token update -accessor-id 6a1253d2 -append-policy-name metrics
`,
  flags: {
    ...outputFlags,
    ...accessorFlags,
    ...listFlags,
    ...templateUpdateFlags,
    description: stringFlag('Set the description of the token.'),
  },
  run: async (call) => {
    const { flags, given, client } = call;
    const id = await selectedAccessor(call);
    const { value: current } = await withErrorPrefix('Error when retrieving current token', () => client().acl.tokens.read(id));
    const input = {
      ...current,
      ...(given.has('description') && { Description: flags.description }),
      ...(await updatedLists(call, current)),
      TemplatedPolicies: await updatedTemplates(call, current.TemplatedPolicies),
    };
    const updated = await withErrorPrefix(`Failed to update token ${id}`, () => client().acl.tokens.update(id, input));
    show(call, updated, renderToken);
  },
});

export const deleteCommand = defineAclCommand({
  usage: `
Usage: {program} acl token delete [options]

  Deletes a token. Requests that carry it are refused from then on.

      $ {program} acl token delete -accessor-id 6a1253d2
`,
  flags: accessorFlags,
  run: async (call) => {
    const { io, client } = call;
    const id = await selectedAccessor(call);
    await withErrorPrefix('Error deleting token', () => client().acl.tokens.delete(id));
    print(io, `Token "${id}" deleted successfully`);
  },
});

export const cloneCommand = defineAclCommand({
  usage: `
Usage: {program} acl token clone [options]

  Creates a token with the permissions of another one. To change a secret,
  clone its token, hand out the clone, and delete the original.

      $ {program} acl token clone -accessor-id 6a1253d2
`,
  flags: {
    ...outputFlags,
    ...accessorFlags,
    description: stringFlag('Set the description of the clone. Default: the original description.'),
  },
  run: async (call) => {
    const { flags, client } = call;
    const id = await selectedAccessor(call);
    const clone = await withErrorPrefix('Error cloning token', () => client().acl.tokens.clone(id, flags.description));
    show(call, clone, renderToken);
  },
});

async function updatedLists(call: AclCall & Invocation<typeof listFlags>, current: ApiToken): Promise<TokenInput> {
  const { flags, given } = call;
  const added = (name: ListName): string[] => [...flags[name], ...flags[`append-${name}`]].filter((text) => text !== '');
  const kept = <T>(items: readonly T[] | undefined, merges: boolean, ...names: readonly ListName[]): readonly T[] | undefined => {
    const replacing = names.find((name) => given.has(name));
    const appending = names.find((name) => given.has(`append-${name}`));
    if (replacing && appending)
      throw new CommandFailure(`Cannot combine the use of -${replacing}, which replaces the list, with -append-${appending}`);
    return replacing && !merges ? [] : items;
  };
  const policies = kept(current.Policies, flags['merge-policies'], 'policy-id', 'policy-name');
  const roles = kept(current.Roles, flags['merge-roles'], 'role-id', 'role-name');
  const services = kept(current.ServiceIdentities, flags['merge-service-identities'], 'service-identity');
  const nodes = kept(current.NodeIdentities, flags['merge-node-identities'], 'node-identity');
  return {
    Policies: await addLinks(call, 'policy', { names: added('policy-name'), ids: added('policy-id') }, policies),
    Roles: await addLinks(call, 'role', { names: added('role-name'), ids: added('role-id') }, roles),
    ServiceIdentities: addServiceIdentities(added('service-identity'), services),
    NodeIdentities: addNodeIdentities(added('node-identity'), nodes),
  };
}
