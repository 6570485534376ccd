import { commandTable } from '@lictor/cli';
import { clientFlags } from '@lictor/cli/internal/testing';

const CLIENT_FLAGS = Object.keys(clientFlags);
const FLAG = /^ {2}-([\w-]+)(?:=<.*>)?$/gm;

/**
 * Returns the commands and their flags as the help shows them: `kv get` and `kv get -recurse`. A flag that takes a value has `=`. The flags
 * that every command has that calls an agent stand once, for `[client]`.
 */
export async function commandEntries(): Promise<string[]> {
  const entries = new Set<string>();
  for (const [name, { load }] of Object.entries(commandTable)) {
    entries.add(name);
    const { command } = await load();
    const shown = [...command.help('lictor').matchAll(FLAG)].map(([line, flag = '']) => [flag, line.replace(/=.*/, '=').trim()] as const);
    const isClient = CLIENT_FLAGS.every((flag) => command.flagNames?.includes(flag) === true);
    if (isClient) entries.add(`${name} [client]`);
    for (const [flag, text] of shown) entries.add(`${isClient && CLIENT_FLAGS.includes(flag) ? '[client]' : name} ${text}`);
  }
  return [...entries];
}
