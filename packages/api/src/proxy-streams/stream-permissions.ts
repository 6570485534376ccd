import type { Authorizer } from '@lictor/mesh/internal';
import { LictorError } from '@lictor/protocol/internal';

/**
 * Decides which services' private keys one stream may carry. It remembers its decisions, because the snapshots already sent depend on them.
 */
export class StreamPermissions {
  readonly #answers = new Map<string, boolean>();
  #authorizer: Authorizer | undefined;

  readonly mayRepresent = (service: string): boolean => {
    const answer = this.#answers.get(service) ?? this.#mayWrite(service);
    this.#answers.set(service, answer);
    return answer;
  };

  /**
   * Takes the token's present permissions.
   * @throws LictorError `rejected` when an earlier decision no longer holds, so that the proxy opens a new stream
   */
  update(authorizer: Authorizer): void {
    this.#authorizer = authorizer;
    for (const [service, answer] of this.#answers) {
      if (this.#mayWrite(service) !== answer) throw new LictorError('rejected', 'The rights of the token have changed');
    }
  }

  #mayWrite(service: string): boolean {
    return this.#authorizer?.allows('service', service, 'write') === true;
  }
}
