import { agentEnvironment } from '@lictor/agent/internal';
import { loadConfig, NOTHING_REQUESTED, type RuntimeConfig } from '@lictor/config/internal';
import type { InputPlace } from '@lictor/protocol/internal';
import { CommandFailure, defineCommand, describeError } from '../framework/command.ts';
import { booleanFlag, stringFlag } from '../framework/flags.ts';
import { print, printError } from '../framework/io.ts';
import { readWatch } from './agent/watch-definition.ts';
import { createWatchQuery } from './watch-plan.ts';

export const command = defineCommand({
  usage: `
Usage: {program} validate [options] FILE_OR_DIRECTORY...

  Checks configuration files as the agent does at its start, and prints the
  problems. Give it all files of the agent together, because some are only valid
  with the others.
`,
  flags: {
    'config-format': stringFlag("Read every file as 'hcl' or 'json', regardless of its extension.", '', 'format'),
    quiet: booleanFlag('Print nothing if the configuration is valid.'),
  },
  run: async ({ flags, args, io }) => {
    const configFormat = flags['config-format'];
    if (args.length === 0) throw new CommandFailure('Must specify at least one config file or directory');
    if (configFormat !== '' && configFormat !== 'json' && configFormat !== 'hcl') {
      throw new CommandFailure("-config-format must be either 'hcl' or 'json");
    }
    // The configuration may be for another machine, so problems that concern only this machine's network are warnings.
    const problems: string[] = [];
    const environment = {
      ...agentEnvironment,
      inspect: findWatchProblems,
      onMachineProblem: (problem: string) => void problems.push(`On this machine: ${problem}`),
    };
    const { warnings } = loadConfig({ ...NOTHING_REQUESTED, configPaths: args, configFormat }, environment);
    if (flags.quiet) return;
    for (const warning of new Set([...problems, ...warnings])) printError(io, warning);
    print(io, 'Configuration is valid!');
  },
});

/** Finds watches that cannot run. The agent starts without them and logs a warning. */
function findWatchProblems({ watches }: RuntimeConfig, placeOf: (block: object) => InputPlace | undefined): string[] {
  return watches.flatMap((watch, position) => {
    try {
      createWatchQuery(readWatch(watch).parameters, () => {
        throw new Error('validate does not contact an agent');
      });
      return [];
    } catch (error) {
      const { file = '', line = '' } = placeOf(watch) ?? {};
      return [`watches[${position}] of ${file}:${line} cannot run: ${describeError(error)}`];
    }
  });
}
