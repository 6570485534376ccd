import { CommandFailure, defineCommand, limitArguments } from '../../framework/command.ts';
import { booleanFlag, durationFlag, portFlag } from '../../framework/flags.ts';
import { nodeVersionProblem } from '../agent/node-runtime.ts';

export const command = defineCommand({
  usage: `
Usage: {program} dev [options]

  Starts an agent, the web UI and all sidecars on the loopback address, and
  runs the programs that lictor-dev.hcl in this folder names. It merges their
  logs, follows the folder's service definitions and config entries, and stops
  everything on Ctrl-C.

      $ {program} dev
      $ {program} dev -demo

  NO_COLOR turns the colors of the log off. See docs/guides/dev.md.
`,
  handlesSignals: true,
  printsLog: true,
  flags: {
    demo: booleanFlag('Run a shop of a dozen services instead of the project in this folder.'),
    'http-port': { ...portFlag('Serve the API and the UI on this port or, if it is in use, on a free one. Default: 8500.'), initial: 8500 },
    'dns-port': { ...portFlag('Serve DNS on this port or, if it is in use, on a free one. Default: 8600.'), initial: 8600 },
    grace: durationFlag('Give programs this long to exit before they are killed. Default: 5s.', 5000),
    verbose: booleanFlag('Also print the log of the agent and the sidecars.'),
  },
  run: async ({ flags, args, io }) => {
    limitArguments(args, 0);
    const problem = nodeVersionProblem(process.version);
    if (problem !== undefined) throw new CommandFailure(problem);
    const { hostProject } = await import('./host.ts');
    const ports = { http: flags['http-port'], dns: flags['dns-port'] };
    await hostProject({ isDemo: flags.demo, ports, graceMs: flags.grace, isVerbose: flags.verbose }, io);
  },
});
