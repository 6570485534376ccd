import { formatDuration } from '@lictor/protocol/internal';
import { CommandFailure, withErrorPrefix } from '../../../framework/command.ts';
import { booleanFlag, durationFlag, stringFlag } from '../../../framework/flag-types.ts';
import { defineAclCommand, loadSecret } from '../shared/command.ts';
import { addLinks, grantFlags, loadGrants, roleLinkFlags } from '../shared/grants.ts';
import { outputFlags, show } from '../shared/output.ts';
import { templateFlags } from '../shared/templates.ts';
import { renderToken } from './render.ts';

export const command = defineAclCommand({
  synopsis: 'Create a token',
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
