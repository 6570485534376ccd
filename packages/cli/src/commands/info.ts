import { isObject } from '@lictor/base';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../framework/command.ts';
import { EXIT } from '../framework/exit-codes.ts';
import { print } from '../framework/io.ts';

export const command = defineApiCommand({
  synopsis: 'Show internal figures of the agent',
  usage: `
Usage: {program} info [options]

  Prints the agent's internal statistics, grouped by component.
`,
  flags: {},
  run: async ({ io, client }) => {
    const { Stats } = await withErrorPrefix('Error querying agent', () => client().agent.self());
    if (!isObject(Stats)) throw new CommandFailure("Agent response did not contain 'Stats' key");
    for (const group of Object.keys(Stats).sort()) {
      print(io, `${group}:`);
      const figures = Stats[group] ?? {};
      for (const name of Object.keys(figures).sort()) print(io, `\t${name} = ${figures[name]}`);
    }
    return EXIT.ok;
  },
});
