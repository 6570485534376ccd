import { Buffer } from 'node:buffer';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { errorCodeOf, messageOf } from '@lictor/base';
import { decodeInputText, InputError } from '@lictor/protocol/internal';
import type { Io } from './io.ts';

/** Reads the data that an argument contains, or names as `@file`, or `-` for standard input. @throws Error with Consul's text */
export async function loadDataSource(argument: string, io: Io): Promise<Uint8Array> {
  if (argument.startsWith('@')) return readInputFile(argument.slice(1), io);
  if (argument === '-') return readAll(io.stdin);
  return Buffer.from(argument);
}

/** A user's text, with the name of its source for errors. */
export interface TextInput {
  readonly name: string;
  readonly text: string;
}

/** Reads the text that an argument contains, or names as `@file`, or `-` for standard input. @throws InputError */
export async function loadTextArgument(argument: string, io: Io): Promise<TextInput> {
  return argument.startsWith('@') || argument === '-' ? loadTextFile(argument.replace(/^@/, ''), io) : { name: 'argument', text: argument };
}

/** Reads the text of a file in any common encoding, or of standard input for `-`. @throws InputError */
export async function loadTextFile(path: string, io: Io): Promise<TextInput> {
  const name = path === '-' ? 'stdin' : path;
  const bytes =
    path === '-'
      ? await readAll(io.stdin)
      : await readFile(resolve(io.cwd, path)).catch((error: unknown) => {
          throw new InputError(`cannot be opened: ${fileErrorReason(error)}`, { file: path }, { cause: error });
        });
  return { name, text: decodeInputText(bytes, name) };
}

async function readInputFile(path: string, io: Io): Promise<Uint8Array> {
  try {
    return await readFile(resolve(io.cwd, path));
  } catch (error) {
    throw new Error(`Failed to read file: ${goFileError('open', path, error)}`, { cause: error });
  }
}

/** Describes a failed file operation as Go does: `open nofile: no such file or directory`. */
export function goFileError(operation: string, path: string, error: unknown): string {
  const isFolder = errorCodeOf(error) === 'EISDIR';
  return `${isFolder ? 'read' : operation} ${path}: ${fileErrorReason(error)}`;
}

function fileErrorReason(error: unknown): string {
  const code = errorCodeOf(error) ?? '';
  const texts: Readonly<Record<string, string>> = {
    ENOENT: 'no such file or directory',
    EACCES: 'permission denied',
    EISDIR: 'is a directory',
    ENOTDIR: 'not a directory',
    EEXIST: 'file exists',
  };
  const known = typeof code === 'string' && Object.hasOwn(texts, code) ? texts[code] : undefined;
  return known ?? messageOf(error);
}

async function readAll(stream: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of stream) chunks.push(chunk);
  return Buffer.concat(chunks);
}
