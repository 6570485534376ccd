import { defineGroup } from '../../framework/command.ts';

export const command = defineGroup(
  'Connect this cluster with other clusters',
  `
Usage: {program} peering <subcommand> [options]

  Links two Lictor clusters, so that each can use the services that the other
  exports. One makes a token, and the other dials it with that token.

      $ {program} peering generate-token -name=west
      $ {program} peering establish -name=east -peering-token=TOKEN
`,
);
