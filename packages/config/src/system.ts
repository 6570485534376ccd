import { readdirSync, readFileSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { errorCodeOf } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { decodeInputText, InputError } from '@lictor/protocol/internal';
import { ConfigFileError } from './source/file-error.ts';
import type { LoadEnvironment } from './load.ts';
import { MAX_SECRET_BYTES, type SecretSources } from './source/secret-reader.ts';
import { listSystemInterfaces } from './system-interfaces.ts';
import { checkAgentTls, type TlsConfig } from './tls/load.ts';

const GO_TEXT: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory',
  EACCES: 'permission denied',
  ENOTDIR: 'not a directory',
  ELOOP: 'too many levels of symbolic links',
};

export const systemSecretSources: SecretSources = {
  readFile: readSecretFile,
  readVariable: (name) => (Object.hasOwn(process.env, name) ? process.env[name] : undefined),
};

/** Loads from this machine's files and network interfaces. */
export const systemLoadEnvironment: LoadEnvironment<TlsConfig> = {
  get hostname() {
    return hostname();
  },
  get introToken() {
    return process.env['CONSUL_INTRO_TOKEN'];
  },
  listInterfaces: listSystemInterfaces,
  files: {
    isDirectory: (path) => attempt(() => statSync(path).isDirectory()),
    list: (path) => attempt(() => readdirSync(path)),
    read: (path) => {
      const bytes = attempt(() => readFileSync(path));
      return decodeInputText(bytes, path);
    },
  },
  secrets: systemSecretSources,
  checkTls: (config, context) => checkAgentTls(config, systemClock.now(), context),
};

function readSecretFile(path: string): string {
  const stats = attempt(() => statSync(path));
  // Reading a pipe or a device could block the agent for ever.
  if (!stats.isFile()) throw new InputError('is not a regular file');
  if (stats.size > MAX_SECRET_BYTES) throw new InputError(`is larger than ${MAX_SECRET_BYTES / 1024} KiB`);
  const bytes = attempt(() => readFileSync(path));
  try {
    return decodeInputText(bytes, path);
  } catch {
    // The decoder's error is dropped, because it describes the content.
    throw new InputError('is not text: save it as UTF-8');
  }
}

function attempt<T>(action: () => T): T {
  try {
    return action();
  } catch (error) {
    const code = errorCodeOf(error) ?? '';
    throw new ConfigFileError(GO_TEXT[code] ?? (code || String(error)), { cause: error });
  }
}
