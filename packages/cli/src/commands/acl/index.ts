import { defineGroup } from '../../framework/command.ts';

export const command = defineGroup(
  'Manage tokens and their permissions',
  `
Usage: {program} acl <subcommand> [options] [args]

  Manages access control. A request carries a token, and the rules of its
  policies, roles and identities decide what it may do.

      $ {program} acl bootstrap
      $ {program} acl policy create -name web -rules @web.hcl
      $ {program} acl token create -policy-name web
      $ {program} acl explain self key web/color
`,
);
