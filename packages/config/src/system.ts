import { readdirSync, readFileSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { errorCodeOf } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { decodeInputText } from '@lictor/protocol/internal';
import { ConfigFileError } from './files.ts';
import type { LoadEnvironment } from './load.ts';
import { listSystemInterfaces } from './system-interfaces.ts';
import { checkAgentTls, type TlsConfig } from './tls/load.ts';

const GO_TEXT: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory',
  EACCES: 'permission denied',
  ENOTDIR: 'not a directory',
  ELOOP: 'too many levels of symbolic links',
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
  checkTls: (config, context) => checkAgentTls(config, systemClock.now(), context),
};

function attempt<T>(action: () => T): T {
  try {
    return action();
  } catch (error) {
    const code = errorCodeOf(error) ?? '';
    throw new ConfigFileError(GO_TEXT[code] ?? (code || String(error)), { cause: error });
  }
}
