import type { ApiToken, TokenInput } from '@lictor/sdk';
import { CommandFailure, type Invocation, withErrorPrefix } from '../../../framework/command.ts';
import { booleanFlag, listFlag, stringFlag } from '../../../framework/flag-types.ts';
import { type AclCall, defineAclCommand } from '../shared/command.ts';
import { addLinks, addNodeIdentities, addServiceIdentities, grantFlags, roleLinkFlags } from '../shared/grants.ts';
import { accessorFlags, selectedAccessor } from '../shared/ids.ts';
import { outputFlags, show } from '../shared/output.ts';
import { templateUpdateFlags, updatedTemplates } from '../shared/templates.ts';
import { renderToken } from './render.ts';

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

export const command = defineAclCommand({
  synopsis: 'Change a token',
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
