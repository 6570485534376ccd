import { readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { type ConfigEntryChange, foldName, InputError } from '@lictor/protocol/internal';
import type { ConfigEntryInput } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { loadTextFile } from '../../framework/data-source.ts';
import { booleanFlag, listFlag } from '../../framework/flags.ts';
import { serverFlags } from '../../framework/http-flags.ts';
import { type Io, print, printError } from '../../framework/io.ts';
import { parseEntryText, permissiveWarning } from './parse-entry.ts';

const UNSHOWN_FIELDS = new Set(['Kind', 'Name', 'Status', 'Hash', 'CreateIndex', 'ModifyIndex']);

export const command = defineApiCommand({
  usage: `
Usage: {program} config apply [options] -f PATH

  Writes the config entries of files and folders, all of them or none, and
  prints what changes. Their order does not matter. Entries without a file
  stay as they are.

      $ {program} config apply -f mesh/ -plan
      $ {program} config apply -f mesh/
`,
  flags: {
    ...serverFlags,
    f: listFlag('Read this file, or the .hcl and .json files in and below this folder. May be given more than once.', 'path'),
    plan: booleanFlag('Check the entries and print what would change, without writing anything.'),
  },
  run: async ({ flags, args, io, client }) => {
    if (flags.f.length === 0 || args.length > 0) throw new CommandFailure('Name each file or folder with -f');
    const entries = await loadEntries(flags.f, io);
    const changes = await withErrorPrefix('No config entry was written', () => client().config.apply(entries, { plan: flags.plan }));
    for (const change of changes.filter(({ Action }) => Action !== 'none')) {
      print(io, formatChange(change));
      const warning = permissiveWarning(change.After);
      if (warning !== undefined) printError(io, `WARNING: ${warning}`);
    }
    const [created, updated, same] = ['create', 'update', 'none'].map((action) => changes.filter(({ Action }) => Action === action).length);
    print(
      io,
      `${flags.plan ? `Plan: ${created} to create, ${updated} to update` : `Applied: ${created} created, ${updated} updated`}, ${same} unchanged.`,
    );
  },
});

async function loadEntries(paths: readonly string[], io: Io): Promise<readonly ConfigEntryInput[]> {
  const files = (await Promise.all(paths.map((path) => filesAt(path, io)))).flat();
  const entries = new Map<string, { readonly file: string; readonly input: ConfigEntryInput }>();
  for (const file of new Set(files)) {
    const { kind, name, input } = parseEntryText(await loadTextFile(file, io));
    const key = foldName(`${kind}/${name}`);
    const other = entries.get(key);
    if (other !== undefined) throw new InputError(`${kind}/${name} is also in ${other.file}`, { file });
    entries.set(key, { file, input });
  }
  return [...entries.values()].map(({ input }) => input);
}

/**
 * Lists the entry files at a path. Hidden names are skipped, because editors use them for copies, and Kubernetes for the targets of a
 * ConfigMap's links.
 */
async function filesAt(path: string, io: Io): Promise<readonly string[]> {
  // A path that cannot be listed is treated as a file, so that reading it reports the cause.
  const names = await readdir(resolve(io.cwd, path), { recursive: true }).catch(() => undefined);
  if (names === undefined) return [path];
  const files = names.filter((name) => /\.(?:hcl|json)$/i.test(name) && !/(?:^|[/\\])\./.test(name));
  if (files.length === 0) throw new InputError('the folder has no .hcl or .json file', { file: path });
  return files.sort().map((name) => join(path, name));
}

function formatChange({ Before, After }: ConfigEntryChange): string {
  const [before, after] = [fieldsOf(Before ?? {}), fieldsOf(After)];
  const lines = [...new Set([...after.keys(), ...before.keys()])].flatMap((path) => {
    if (before.get(path) === after.get(path)) return [];
    const [old, next] = [before, after].map((fields) => (path === 'PrivateKey' && fields.has(path) ? '<hidden>' : fields.get(path)));
    if (old === undefined) return `    + ${path} = ${next}`;
    return next === undefined ? `    - ${path} = ${old}` : `    ~ ${path} = ${old} -> ${next}`;
  });
  return [`${Before === null ? '+' : '~'} ${After.Kind}/${After.Name}`, ...lines].join('\n');
}

/** Flattens an entry to the JSON text of each value, keyed by the value's path. */
function fieldsOf(entry: object): ReadonlyMap<string, string> {
  const flatten = (path: string, value: unknown): (readonly [string, string])[] => {
    if (Array.isArray(value)) return value.flatMap((item, position) => flatten(`${path}[${position}]`, item));
    if (typeof value !== 'object') return value === '' ? [] : [[path, JSON.stringify(value)]];
    const members = Object.entries(value ?? {});
    // A subset without a filter is an empty object, but its existence is a change that must be shown.
    if (members.length === 0 && path.startsWith('Subsets.')) return [[path, '{}']];
    return members.flatMap(([key, member]) => flatten(/^[\w-]+$/.test(key) ? `${path}.${key}` : `${path}[${JSON.stringify(key)}]`, member));
  };
  return new Map(Object.entries(entry).flatMap(([key, value]) => (UNSHOWN_FIELDS.has(key) ? [] : flatten(key, value))));
}
