import { defineGroup } from '../../../framework/command.ts';

export const command = defineGroup(
  'Manage binding rules',
  `
Usage: {program} acl binding-rule <subcommand> [options] [args]

  Manages binding rules, which decide what the logins of an auth method are
  granted.

      $ {program} acl binding-rule create -method ci -bind-type role -bind-name deploy
`,
);
