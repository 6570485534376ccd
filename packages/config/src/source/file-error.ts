import { isObject } from '@lictor/base';

/** A file cannot be opened or read. The message is the cause alone. */
export class ConfigFileError extends Error {
  override readonly name = 'ConfigFileError';
  /** The system's code, such as `ENOENT`. */
  readonly code = isObject(this.cause) ? this.cause['code'] : undefined;
}
