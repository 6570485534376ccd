import type { Peering } from '@lictor/protocol/internal';
import type { LictorClient } from '@lictor/sdk';
import { stringifyJson } from '@lictor/sdk/internal';
import { CommandFailure, withErrorPrefix } from '../../framework/command.ts';
import { mapFlag, stringFlag } from '../../framework/flags.ts';
import { type Io, print } from '../../framework/io.ts';

export const nameFlag = stringFlag('The name that the peer has in this cluster. Required.');
export const metaFlag = mapFlag('Add a pair to the metadata of the peering. May be repeated.');

/** @throws CommandFailure when the flag is empty */
export function requireFlag<Name extends string>(flags: Readonly<Record<Name, string>>, name: Name): string {
  if (flags[name] === '') throw new CommandFailure(`Missing the required -${name} flag`);
  return flags[name];
}

export function commaSeparated(text: string): readonly string[] {
  return text.split(',').flatMap((item) => item.trim() || []);
}

export async function readPeering(client: LictorClient, name: string): Promise<Peering> {
  const { value } = await withErrorPrefix('Error reading peering', () => client.peering.get(name));
  if (value === undefined) throw new CommandFailure(`No peering with name ${name} found.`);
  return value;
}

export function metaPairs({ Meta = {} }: Peering): string[] {
  return Object.entries(Meta).map(([key, value]) => `${key}=${value}`);
}

/** Prints a result in the chosen format. The JSON is one line, as in Consul's peering commands. */
export function printAs(io: Io, format: string, value: unknown, pretty: string): void {
  print(io, format === 'json' ? stringifyJson(value) : pretty);
}
