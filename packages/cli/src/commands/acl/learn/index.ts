import { defineGroup } from '../../../framework/command.ts';

export const command = defineGroup(
  'Find the least policy that a token needs',
  `
Usage: {program} acl learn <subcommand> [options] [args]

  Records the permissions that a token uses or is refused, and turns them into
  a policy.

      $ {program} acl learn start 6a1253d2
      $ {program} acl learn show 6a1253d2
      $ {program} acl learn stop 6a1253d2
`,
);
