import { defineGroup } from '../../../framework/command.ts';

export const command = defineGroup(
  'Manage roles',
  `
Usage: {program} acl role <subcommand> [options] [args]

  Manages roles: named sets of policies and identities. A change of a role
  applies to all of its tokens.

      $ {program} acl role create -name frontend -policy-name web
      $ {program} acl token create -role-name frontend
`,
);
