import { defineGroup } from '../../../framework/command.ts';

export const command = defineGroup(
  'Manage policies',
  `
Usage: {program} acl policy <subcommand> [options] [args]

  Manages policies: named sets of rules for tokens and roles.

      $ {program} acl policy create -name web -rules @web.hcl
      $ {program} acl policy read -name web
`,
);
