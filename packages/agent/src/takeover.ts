import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '@lictor/base';
import { writeFileAtomic } from '@lictor/base/system';
import { CONSUL_FILE_NAME, CONSUL_FOLDERS, type ConsulFile, parseConsulFiles, replaceStoredRows } from '@lictor/client-agent/internal';
import { InputError, schema } from '@lictor/protocol/internal';

// Consul reads every file in its folders, and ends at some that it does not know. So in a `data_dir` of Consul, Lictor keeps all its files
// in a subfolder, and only ever reads Consul's. The node can then go back to Consul, and a server's Raft log is never opened.

const OWN_FOLDER = 'lictor';
/** Lists the digests of the files that were taken over. It is written last, so a takeover that a crash has cut off is repeated. */
const RECORD = 'takeover.json';
const RECORD_VERSION = 1;
const recordFile = schema.object({ version: schema.integer(), digests: schema.list(schema.string()) });

/** These files have the same format in both programs. */
const COPIED = ['node-id', 'acl-tokens.json', 'serf/local.keyring', 'serf/remote.keyring'];
/** Every run of Consul appends to this file. Lictor has one of the same name, whose lines are JSON objects. */
const MEMBERS = 'serf/local.snapshot';
const CONSUL_RAFT = ['raft/raft.db', 'raft/wal', 'raft/peers.info'];
const LICTOR_RAFT = ['raft/cluster.json', 'raft/log'];

/** The folder of Lictor's files: `data_dir` itself, or its subfolder when it is Consul's. @throws InputError */
export function ownFolderOf(dataDir: string): string {
  return explaining(dataDir, () => isConsuls(dataDir)) ? join(dataDir, OWN_FOLDER) : usedFolderOf(dataDir);
}

/** The folder in which an agent has stored its files so far: the subfolder once it has taken over, and otherwise `data_dir` itself. */
export function usedFolderOf(dataDir: string): string {
  const own = join(dataDir, OWN_FOLDER);
  return existsSync(join(own, RECORD)) ? own : dataDir;
}

/**
 * Takes over the node's ID, keys, tokens and registrations from Consul's files: at the first start, and again when Consul has run since.
 * Removing Consul's files changes nothing.
 * @returns what the operator should know
 * @throws InputError
 */
export function takeOver(dataDir: string): readonly string[] {
  const own = ownFolderOf(dataDir);
  return own === dataDir ? [] : explaining(dataDir, () => copyWhenChanged(dataDir, own));
}

/** An earlier release may have run in Consul's folder, with its files beside Consul's. They stay where they are. */
function isConsuls(dataDir: string): boolean {
  const has = (path: string): boolean => existsSync(join(dataDir, path));
  const names = CONSUL_FOLDERS.flatMap((folder) => namesIn(join(dataDir, folder)));
  const members = maybeRead(join(dataDir, MEMBERS)) ?? '';
  if (LICTOR_RAFT.some(has) || names.some((name) => name.endsWith('.json')) || members.startsWith('{')) return false;
  return CONSUL_RAFT.some(has) || names.some((name) => CONSUL_FILE_NAME.test(name)) || /^(?:alive|clock): /m.test(members);
}

function copyWhenChanged(dataDir: string, own: string): readonly string[] {
  const files = readRegistrations(dataDir);
  const texts = [maybeRead(join(dataDir, MEMBERS)) ?? '', ...files.map(({ text }) => text)].filter((text) => text !== '');
  const digests = texts.map((text) => createHash('sha256').update(text).digest('base64'));
  const known = readRecord(join(own, RECORD));
  if (known !== undefined && digests.every((digest) => known.has(digest))) return [];

  for (const path of COPIED) {
    const text = maybeRead(join(dataDir, path));
    if (text !== undefined) writeFileAtomic(join(own, path), text, 0o600);
  }
  const rows = parseConsulFiles(files);
  replaceStoredRows(own, rows);
  writeFileAtomic(join(own, RECORD), JSON.stringify({ version: RECORD_VERSION, digests }), 0o600);
  return [
    `took over from Consul's agent (services: ${rows.services.length}, checks: ${rows.checks.length}); ` +
      `its files in ${dataDir} stay as they are, and Lictor's are in ${own}`,
    ...rows.damaged.map((path) => `${path} is damaged and was not taken over: register its service or check again`),
  ];
}

function readRegistrations(dataDir: string): ConsulFile[] {
  return CONSUL_FOLDERS.flatMap((folder) =>
    namesIn(join(dataDir, folder))
      .filter((name) => CONSUL_FILE_NAME.test(name))
      .map((name) => join(dataDir, folder, name))
      .map((path) => ({ folder, path, text: readFileSync(path, 'utf8') })),
  );
}

/** A record that cannot be read stops the agent, because a second takeover would replace the registrations that it has stored since. */
function readRecord(file: string): ReadonlySet<string> | undefined {
  const text = maybeRead(file);
  if (text === undefined) return undefined;
  try {
    const { version, digests } = schema.decode(recordFile, JSON.parse(text));
    if (version !== RECORD_VERSION) throw new Error(`its format is ${version}, and this version knows ${RECORD_VERSION}`);
    return new Set(digests);
  } catch (error) {
    throw new Error(`${file}: ${messageOf(error)}; delete it to replace Lictor's registrations by Consul's`, { cause: error });
  }
}

function namesIn(folder: string): string[] {
  return existsSync(folder) ? readdirSync(folder) : [];
}

function maybeRead(file: string): string | undefined {
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
}

function explaining<T>(dataDir: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw new InputError(`data_dir ${JSON.stringify(dataDir)} cannot be used: ${messageOf(error)}`, { key: 'data_dir' }, { cause: error });
  }
}
