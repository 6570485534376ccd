import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from '@lictor/base';
import { Secret } from '@lictor/protocol/internal';
import { readTokenFile } from '@lictor/sdk';
import { CommandFailure, describeError } from '../../framework/command.ts';

const READABLE_BY_OTHERS = 0o004;
const ENTERABLE_BY_OTHERS = 0o001;

/**
 * A folder with the file `SERVICE.token` for each service that has a token of its own. Files are named by the service and not by the
 * proxy's ID, because ACLs decide who may register a proxy for a service, while anybody may choose any free ID.
 */
export class TokenFolder {
  readonly #path: string;
  readonly #logger: Logger;
  readonly #reported = new Set<string>();

  /** @throws CommandFailure when the folder cannot be read */
  constructor(path: string, logger: Logger) {
    this.#path = path;
    this.#logger = logger;
    try {
      readdirSync(path);
    } catch (error) {
      throw new CommandFailure(`==> -token-dir cannot be read: ${describeError(error)}`);
    }
  }

  /**
   * Reads a service's token, or returns undefined when it has no file.
   * @throws Error for a file that is unreadable or empty, so that the service does not silently run with the token of the process
   */
  tokenOf(service: string): Secret | undefined {
    // The name is escaped, because a service's name may contain slashes.
    const file = join(this.#path, `${encodeURIComponent(service)}.token`);
    const mode = statSync(file, { throwIfNoEntry: false })?.mode;
    if (mode === undefined) return undefined;
    if (mode & READABLE_BY_OTHERS && !this.#reported.has(file) && statSync(this.#path).mode & ENTERABLE_BY_OTHERS) {
      this.#reported.add(file);
      this.#logger.warn('every user of this machine may read a token file', { file });
    }
    const token = readTokenFile(file);
    if (token === '') throw new Error(`the token file ${file} is empty`);
    return new Secret(token);
  }
}
