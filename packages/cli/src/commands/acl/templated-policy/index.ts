import { defineGroup } from '../../../framework/command.ts';

export const command = defineGroup(
  'Show the built-in policy templates',
  `
Usage: {program} acl templated-policy <subcommand> [options] [args]

  Shows the built-in templates for common policies, which tokens and roles can
  use.

      $ {program} acl templated-policy list
      $ {program} acl templated-policy preview -name builtin/service -var name:web
`,
);
