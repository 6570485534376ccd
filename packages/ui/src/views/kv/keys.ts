import { type LiveAnswer, orElse, useLive } from '../../api/live.ts';
import { link } from '../../api/location.ts';
import { compareAndSet, curl, lictor, type Operation, send } from '../../api/request.ts';
import { path } from '../../text/path.ts';
import { withInput } from '../../text/shell.ts';

/** A key as the API's JSON has it. */
export interface StoredKey {
  readonly Key: string;
  /** Base64. */
  readonly Value: string | null;
  readonly Flags: number | string;
  readonly Session?: string;
  readonly ModifyIndex: number;
}

/** The address of a folder ends with a slash, and that of a key with `/edit`, as in Consul. */
export function folderLink(folder: string): string {
  return folder === '' ? link('kv') : link('kv', ...split(folder.slice(0, -1)), '');
}

export function keyLink(key: string): string {
  return link('kv', ...split(key), 'edit');
}

export function entryLink(name: string): string {
  return name.endsWith('/') ? folderLink(name) : keyLink(name);
}

/**
 * Splits a key into segments of an address. A key with empty or dot segments stays in one piece, because browsers and agents would
 * normalise its path.
 */
function split(name: string): string[] {
  const segments = name.split('/');
  return segments.some((segment) => /^\.{0,2}$/.test(segment)) ? [name] : segments;
}

/** The folders above a key or folder, from the root on. */
export function foldersAbove(name: string): string[] {
  return name === '' ? [] : ['', ...Array.from(name.matchAll(/\/(?!$)/g), ({ index }) => name.slice(0, index + 1))];
}

export function baseName(name: string): string {
  return name.slice(foldersAbove(name).at(-1)?.length);
}

/** The keys and folders in a folder, or with `isDeep` all keys below it. */
export function useKeys(folder: string, isDeep = false): LiveAnswer<string[]> {
  return orElse(useLive<string[]>(path`/v1/kv/${folder}?keys&separator=${isDeep ? '' : '/'}`), []);
}

/** A write keeps the flags, which the API would otherwise reset. */
export function putKey(key: string, text: string, index: number, flags: StoredKey['Flags'] = 0): Operation {
  const target = path`/v1/kv/${key}?flags=${flags}`;
  const command = lictor('kv put', { cas: true, 'modify-index': index, flags: flags || undefined }, key, '-');
  return {
    command: withInput(text, commandFor(key, command, curl('PUT', `${target}&cas=${index}`, '@-'))),
    run: () => compareAndSet('PUT', target, index, text),
  };
}

export function deleteKey(key: string, index: number): Operation {
  const target = path`/v1/kv/${key}`;
  return {
    command: commandFor(key, lictor('kv delete', { cas: true, 'modify-index': index }, key), curl('DELETE', `${target}?cas=${index}`)),
    run: () => compareAndSet('DELETE', target, index),
  };
}

export function deleteFolder(folder: string): Operation {
  const target = path`/v1/kv/${folder}?recurse`;
  return {
    command: commandFor(folder, lictor('kv delete', { recurse: true }, folder), curl('DELETE', target)),
    run: () => send('DELETE', target),
  };
}

/**
 * Chooses curl for a name with a leading slash, which `lictor kv`, like Consul's command, drops or refuses. It would delete `a` for `/a`,
 * and every key for the folder `/`.
 */
function commandFor(name: string, withLictor: string, withCurl: string): string {
  return name.startsWith('/') ? withCurl : withLictor;
}
