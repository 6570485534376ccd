import { existsSync, readFileSync, renameSync } from 'node:fs';
import { isObject, type Logger, maybeParseJson } from '@lictor/base';
import { writeFileAtomic } from '@lictor/base/system';
import { LictorError } from '@lictor/protocol/internal';

type Fields = Readonly<Record<string, unknown>>;

export interface FileFormat<Content> {
  readonly version: number;
  /** The line for the log when the file is damaged. */
  readonly whenDamaged: string;
  /** Returns undefined for fields that are not those of this format. */
  readonly parse: (fields: Fields) => Content | undefined;
}

/** A JSON file with secrets that the agent can fetch again. Only the owner can read it. */
export class VersionedFile<Content> {
  readonly #path: string;
  readonly #format: FileFormat<Content>;
  readonly #logger: Logger;

  constructor(path: string, format: FileFormat<Content>, logger: Logger) {
    this.#path = path;
    this.#format = format;
    this.#logger = logger;
  }

  /** Returns undefined when nothing is stored. A damaged file is renamed and reported. @throws LictorError for a file of a newer version */
  read(): Content | undefined {
    if (!existsSync(this.#path)) return undefined;
    const { version: known, parse, whenDamaged } = this.#format;
    const { version, ...fields } = parseObject(readFileSync(this.#path, 'utf8'));
    const content = version === known ? parse(fields) : undefined;
    if (content !== undefined) return content;
    if (typeof version === 'number' && version > known) {
      throw new LictorError('internal', `${this.#path} was written by a newer version (format ${version}, this one knows ${known})`);
    }
    const aside = `${this.#path}.damaged`;
    renameSync(this.#path, aside);
    this.#logger.error(whenDamaged, { file: aside });
    return undefined;
  }

  write(fields: Fields): void {
    writeFileAtomic(this.#path, JSON.stringify({ version: this.#format.version, ...fields }));
  }
}

/** Returns an empty object for any text that is no JSON object. */
function parseObject(text: string): Fields {
  const value = maybeParseJson(text);
  return isObject(value) ? value : {};
}
