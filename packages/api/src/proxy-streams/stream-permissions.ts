import type { Authorizer } from '@lictor/mesh';
import { LictorError } from '@lictor/protocol';

/** Which services' private keys one stream may carry. It remembers its answers, because the snapshots that were sent rest on them. */
export class StreamPermissions {
  readonly #answers = new Map<string, boolean>();
  #authorizer: Authorizer | undefined;

  readonly mayRepresent = (service: string): boolean => {
    const answer = this.#answers.get(service) ?? this.#mayWrite(service);
    this.#answers.set(service, answer);
    return answer;
  };

  /** Takes the token's present rights. @throws LictorError `rejected` when an answer no longer holds, so that the stream begins again */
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
