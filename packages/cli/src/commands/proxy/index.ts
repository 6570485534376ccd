import { defineGroup } from '../../framework/command.ts';

export const command = defineGroup(
  'Run a program with its sidecar, or inspect a sidecar',
  `
Usage: {program} proxy <subcommand> [options] [args]

  Works with the built-in sidecar. "{program} connect proxy" runs one by itself.

      $ {program} proxy run -sidecar-for web -admin-addr :19000 -- node app.js
      $ {program} proxy status -admin-addr :19000
`,
);
