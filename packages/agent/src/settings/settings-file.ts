import { existsSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { isObject, type Logger } from '@lictor/base';
import { writeFileAtomic } from '@lictor/base/system';
import type { FetchedLayer } from '@lictor/config';
import { LictorError } from '@lictor/protocol';
import type { FetchedSettings } from './source.ts';

const VERSION = 1;

/** Keeps fetched settings in `data_dir` for the agent's next start. They contain secrets, so only the owner can read the files. */
export class SettingsFile {
  readonly #path: string;
  readonly #caPath: string;
  readonly #logger: Logger;

  constructor(dataDir: string, logger: Logger) {
    this.#path = join(dataDir, 'fetched-settings.json');
    this.#caPath = join(dataDir, 'fetched-ca.pem');
    this.#logger = logger;
  }

  /** Returns undefined when nothing is stored. A damaged file is renamed and reported. @throws LictorError for a file of a newer version */
  read(): FetchedSettings | undefined {
    if (!existsSync(this.#path)) return undefined;
    const { version, options, caPems } = parseObject(readFileSync(this.#path, 'utf8'));
    if (version === VERSION && isObject(options) && isListOfTexts(caPems)) return { options, caPems };
    if (typeof version === 'number' && version > VERSION) {
      throw new LictorError('internal', `${this.#path} was written by a newer version (format ${version}, this one knows ${VERSION})`);
    }
    const aside = `${this.#path}.damaged`;
    renameSync(this.#path, aside);
    this.#logger.error('the stored settings are damaged, and are fetched again', { file: aside });
    return undefined;
  }

  write({ options, caPems = [] }: FetchedSettings): void {
    writeFileAtomic(this.#path, JSON.stringify({ version: VERSION, options, caPems }));
  }

  /** Turns settings into a layer of the configuration. A configuration names its CA by a path, so the certificates are written to a file. */
  toLayer({ options, caPems = [] }: FetchedSettings): FetchedLayer {
    const layer = { name: 'fetched settings', options };
    if (caPems.length === 0) return layer;
    writeFileAtomic(this.#caPath, caPems.join('\n'));
    return { ...layer, caFile: this.#caPath };
  }
}

/** Returns an empty object for any text that is no JSON object. The parser's error is dropped, because it would quote the secrets. */
function parseObject(text: string): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(text);
    return isObject(value) ? value : {};
  } catch {
    return {};
  }
}

function isListOfTexts(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}
