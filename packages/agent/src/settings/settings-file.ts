import { join } from 'node:path';
import { isObject, type Logger } from '@lictor/base';
import { writeFileAtomic } from '@lictor/base/system';
import type { FetchedLayer } from '@lictor/config/internal';
import type { FetchedSettings } from './source.ts';
import { type FileFormat, VersionedFile } from './versioned-file.ts';

const FORMAT: FileFormat<FetchedSettings> = {
  version: 1,
  whenDamaged: 'the stored settings are damaged, and are fetched again',
  parse: ({ options, caPems }) => (isObject(options) && isListOfTexts(caPems) ? { options, caPems } : undefined),
};

/** Keeps fetched settings in `data_dir` for the agent's next start. They contain secrets, so only the owner can read the files. */
export class SettingsFile {
  readonly #file: VersionedFile<FetchedSettings>;
  readonly #caPath: string;

  constructor(dataDir: string, logger: Logger) {
    this.#file = new VersionedFile(join(dataDir, 'fetched-settings.json'), FORMAT, logger);
    this.#caPath = join(dataDir, 'fetched-ca.pem');
  }

  /** Returns undefined when nothing usable is stored. @throws LictorError for a file of a newer version */
  read(): FetchedSettings | undefined {
    return this.#file.read();
  }

  write({ options, caPems = [] }: FetchedSettings): void {
    this.#file.write({ options, caPems });
  }

  /** Turns settings into a layer of the configuration. A configuration names its CA by a path, so the certificates are written to a file. */
  toLayer({ options, caPems = [] }: FetchedSettings): FetchedLayer {
    const layer = { name: 'fetched settings', options };
    if (caPems.length === 0) return layer;
    writeFileAtomic(this.#caPath, caPems.join('\n'));
    return { ...layer, caFile: this.#caPath };
  }
}

function isListOfTexts(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}
