import { defineGroup } from '../../../framework/command.ts';

export const command = defineGroup(
  'Manage tokens',
  `
Usage: {program} acl token <subcommand> [options] [args]

  Manages tokens. Requests carry the SecretID of a token. Its AccessorID names
  it in commands and logs, and grants nothing.

      $ {program} acl token create -service-identity web
      $ {program} acl token read -self
`,
);
