import { defineGroup } from '../../../framework/command.ts';

export const command = defineGroup(
  'Manage auth methods',
  `
Usage: {program} acl auth-method <subcommand> [options] [args]

  Manages auth methods, by which programs and people exchange the credentials
  of another system for a token.

      $ {program} acl auth-method create -name ci -type jwt -config @ci.json
`,
);
