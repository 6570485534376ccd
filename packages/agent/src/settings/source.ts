import { join } from 'node:path';
import { isObject, type Logger } from '@lictor/base';
import { writeFileAtomic } from '@lictor/base/system';
import type { FetchedLayer, RuntimeConfig } from '@lictor/config/internal';
import { type FileFormat, VersionedFile } from './versioned-file.ts';

/** The settings that an agent needs to enter a cluster, and that its own files and flags do not have. */
export interface FetchedSettings {
  /** The options in the form of a JSON configuration file, such as `{ encrypt: KEY }`. docs/reference/config.md lists the allowed keys. */
  readonly options: Readonly<Record<string, unknown>>;
  /** The PEM certificates of the CA that signed the servers' certificates. Default: none. */
  readonly caPems?: readonly string[];
}

/** Supplies an agent with settings at its first start, before the agent reads its TLS files and tokens and starts gossip. */
export interface SettingsSource<Config = RuntimeConfig> {
  /**
   * Makes one attempt to get the settings. After a rejection or an invalid answer the agent logs the error's message and calls again.
   * @param config the configuration of the agent's own files and flags
   * @param signal aborts after 30 s, and when the start is cancelled
   */
  fetchSettings(config: Config, signal: AbortSignal): Promise<FetchedSettings>;
}

const FORMAT: FileFormat<FetchedSettings> = {
  version: 1,
  whenDamaged: 'the stored settings are damaged, and are fetched again',
  parse: ({ options, caPems, intentionPolicy }) => {
    if (!isObject(options) || !isListOfTexts(caPems)) return undefined;
    return { options: intentionPolicy === undefined ? options : { ...options, default_intention_policy: intentionPolicy }, caPems };
  },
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
    // After a downgrade, an earlier release would refuse to start with this key among the options. It ignores other fields.
    const { default_intention_policy: intentionPolicy, ...others } = options;
    this.#file.write({ options: others, caPems, intentionPolicy });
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
