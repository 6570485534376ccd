import { InputError } from '@lictor/protocol/internal';
import { ConfigFileError } from './source/file-error.ts';
import type { ConfigFormat, ConfigText } from './source/index.ts';

/** The file system for loading configuration. Errors contain the cause alone (`no such file or directory`). */
export interface ConfigFiles {
  /** @throws ConfigFileError */
  isDirectory(path: string): boolean;
  /** The names in a folder. @throws ConfigFileError */
  list(path: string): readonly string[];
  /** Reads a text in any common encoding. @throws ConfigFileError, InputError */
  read(path: string): string;
}

export interface FoundFiles {
  readonly texts: readonly ConfigText[];
  /** The files of folders that are no configuration by their extension. */
  readonly skipped: readonly string[];
}

/** Reads files, and the files of folders in lexical order without their subfolders. @throws InputError */
export function readConfigFiles(files: ConfigFiles, paths: readonly string[], format: ConfigFormat | undefined): FoundFiles {
  const skipped: string[] = [];
  const texts = paths.flatMap((path): ConfigText[] => {
    if (!attempt(path, 'opened', () => files.isDirectory(path))) {
      if (format === undefined && formatOf(path) === undefined) {
        throw new InputError('unknown extension: it must be .hcl or .json, or -config-format must be set', { file: path });
      }
      return [readText(files, path, format)];
    }
    return readFolder(files, path, format, skipped);
  });
  return { texts, skipped };
}

function readFolder(files: ConfigFiles, folder: string, format: ConfigFormat | undefined, skipped: string[]): ConfigText[] {
  const names = [...attempt(folder, 'opened', () => files.list(folder))].sort();
  return names.flatMap((name): ConfigText[] => {
    const path = `${folder.replace(/\/+$/, '')}/${name}`;
    if (attempt(path, 'opened', () => files.isDirectory(path))) return [];
    if (format === undefined && formatOf(path) === undefined) {
      skipped.push(path);
      return [];
    }
    return [readText(files, path, format)];
  });
}

function readText(files: ConfigFiles, path: string, format: ConfigFormat | undefined): ConfigText {
  return { name: path, format: format ?? formatOf(path) ?? 'hcl', text: attempt(path, 'read', () => files.read(path)) };
}

function attempt<T>(path: string, verb: 'opened' | 'read', action: () => T): T {
  try {
    return action();
  } catch (error) {
    if (!(error instanceof ConfigFileError)) throw error;
    throw new InputError(`cannot be ${verb}: ${error.message}`, { file: path }, { cause: error });
  }
}

function formatOf(path: string): ConfigFormat | undefined {
  // Some tools on Windows write .JSON.
  const lower = path.toLowerCase();
  if (lower.endsWith('.json')) return 'json';
  return lower.endsWith('.hcl') ? 'hcl' : undefined;
}
