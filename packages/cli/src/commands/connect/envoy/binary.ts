import { execFile } from 'node:child_process';
import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, isAbsolute, resolve } from 'node:path';
import { promisify } from 'node:util';
import { CommandFailure, withErrorPrefix } from '../../../framework/command.ts';
import { type Io, printError } from '../../../framework/io.ts';

const VERSION_TIMEOUT_MS = 30_000;
const OLDEST_MINOR = 36;
const NEWEST_MINOR = 40;

/** The absolute path of Envoy. `given` is a path, a name to find in PATH, or empty. @throws CommandFailure */
export function findEnvoyBinary(given: string, io: Pick<Io, 'env' | 'cwd'>): string {
  const name = given || 'envoy';
  const folders = name.includes('/') ? [io.cwd] : (io.env.PATH ?? '').split(delimiter).filter((folder) => isAbsolute(folder));
  const path = folders.map((folder) => resolve(folder, name)).find(isProgram);
  if (path !== undefined) return path;
  throw new CommandFailure(
    `Couldn't find envoy binary: ${JSON.stringify(name)} is not an executable file${name.includes('/') ? '' : ' in $PATH'}`,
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

/** Warns of an Envoy that is newer than the known ones. @throws CommandFailure for one that is older */
export async function checkEnvoyBinary(binary: string, io: Io): Promise<void> {
  const { stdout } = await withErrorPrefix("Couldn't get envoy version for compatibility check", () =>
    promisify(execFile)(binary, ['--version'], { env: io.env, timeout: VERSION_TIMEOUT_MS }),
  );
  const [, version = 'unknown', major, minor] = /version: \w*\/((\d+)\.(\d+)\.\d+)/.exec(stdout) ?? [];
  const known = `1.${OLDEST_MINOR} to 1.${NEWEST_MINOR}`;
  if (major === '1' && Number(minor) < OLDEST_MINOR) {
    throw new CommandFailure(`Envoy version ${version} is not supported. Use ${known}, or try it with -ignore-envoy-compatibility.`);
  }
  if (major !== '1' || Number(minor) > NEWEST_MINOR) printError(io, `Warning: Envoy's version is ${version}, and Lictor knows ${known}.`);
}
