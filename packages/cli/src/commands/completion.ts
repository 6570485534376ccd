import { completionScript, SHELLS } from '../completion/scripts.ts';
import { CommandFailure, defineCommand } from '../framework/command.ts';
import { print } from '../framework/io.ts';

export const command = defineCommand({
  usage: `
Usage: {program} completion bash|zsh|fish

  Prints a script that completes the commands and flags of this program in your
  shell. "{program} -autocomplete-install" adds the script to the start file of
  the shell.

      $ source <({program} completion bash)
`,
  flags: {},
  run: async ({ args, io, help }) => {
    const [name] = args;
    const shell = SHELLS.find((candidate) => candidate === name);
    if (shell === undefined || args.length !== 1) throw new CommandFailure(`Specify one shell: ${SHELLS.join(', ')}\n\n${help}`);
    print(io, completionScript(shell, io.program, io.executable ?? io.program));
  },
});
