import { parseRules } from '@lictor/mesh/internal';
import { CommandFailure } from '../../framework/command.ts';
import { loadTextArgument } from '../../framework/data-source.ts';
import type { Io } from '../../framework/io.ts';

/** Reads rules and checks them before the servers do, so that an error names the user's file. @throws InputError */
export async function loadRules(argument: string, io: Io): Promise<string> {
  if (/^[^\s@={#]+\.(?:hcl|json)$/.test(argument)) throw new CommandFailure(`To read the rules from a file, write -rules @${argument}`);
  const { text, name } = await loadTextArgument(argument, io);
  // Empty input is refused, because it is usually the output of a command that failed, and would remove all rules of the policy.
  if (argument !== '' && text === '') throw new CommandFailure(`${name} is empty. For a policy without rules, write -rules ""`);
  parseRules(text, name);
  return text;
}
