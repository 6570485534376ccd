import { execFile } from 'node:child_process';
import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, isAbsolute, resolve } from 'node:path';
import { promisify } from 'node:util';
import { envoyVersionWarning } from '@lictor/protocol/internal';
import { CommandFailure, withErrorPrefix } from '../../../framework/command.ts';
import { type Io, printError } from '../../../framework/io.ts';

const VERSION_TIMEOUT_MS = 30_000;
const RELEASES_URL = 'https://github.com/envoyproxy/envoy/releases';

/** The absolute path of Envoy. `given` is a path, a name to find in PATH, or empty. @throws CommandFailure */
export function findEnvoyBinary(given: string, io: Pick<Io, 'env' | 'cwd'>): string {
  const name = given || 'envoy';
  const folders = name.includes('/') ? [io.cwd] : (io.env.PATH ?? '').split(delimiter).filter((folder) => isAbsolute(folder));
  const path = folders.map((folder) => resolve(folder, name)).find(isProgram);
  if (path !== undefined) return path;
  const problem = `Couldn't find envoy binary: ${JSON.stringify(name)} is not an executable file`;
  throw new CommandFailure(
    name.includes('/') ? problem : `${problem} in $PATH. Lictor does not contain Envoy: get it from ${RELEASES_URL}`,
  );
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** Warns of a version that Lictor does not know. @throws CommandFailure when the program does not run */
export async function checkEnvoyBinary(binary: string, io: Io): Promise<void> {
  const { stdout } = await withErrorPrefix("Couldn't get envoy version for compatibility check", () =>
    promisify(execFile)(binary, ['--version'], { env: io.env, timeout: VERSION_TIMEOUT_MS }),
  );
  warnOfEnvoyVersion(/version: \w*\/(\d+\.\d+\.\d+)/.exec(stdout)?.[1] ?? 'of an unknown version', io);
}

export function warnOfEnvoyVersion(version: string, io: Io): void {
  const warning = envoyVersionWarning(version);
  if (warning !== undefined) printError(io, `Warning: ${warning}`);
}
