import { compileFilter, type Filter, isHostLikeName } from '@lictor/mesh/internal';
import { aclAuthMethod, LictorError } from '@lictor/protocol/internal';
import { refuseWithin, type Verifier } from '../../../auth-methods/verifier.ts';
import type { VerifierOf } from '../../../auth-methods/verifiers.ts';
import { interpolate, within } from '../acl/interpolate.ts';

/** How a server checks the intro tokens of client agents (`auto_config.authorization.static`). */
export interface AutoConfigAuthorization {
  /** The `Config` of an auth method of the type `jwt`. */
  readonly jwtConfig: Readonly<Record<string, unknown>>;
  /** Filter expressions over the mapped claims, which must all hold. `${node}` stands for the name that the client asks for. */
  readonly claimAssertions: readonly string[];
}

const MAX_JWT_LENGTH = 64 * 1024;
const KEY = 'auto_config.authorization.static';

/** Decides whether an intro token entitles its bearer to a node's name. */
export class IntroTokenAuthorizer {
  readonly #assertions: readonly string[];
  readonly #verifier: () => Promise<Verifier>;

  constructor({ jwtConfig, claimAssertions }: AutoConfigAuthorization, verifierOf: VerifierOf) {
    const method = { ...aclAuthMethod.zero(), Name: 'auto_config', Type: 'jwt', Config: jwtConfig };
    this.#assertions = claimAssertions;
    this.#verifier = () => verifierOf(method);
  }

  /** Checks the settings without calling the issuer, whose outage must not keep a server from starting. @throws LictorError */
  async validate(): Promise<void> {
    const verifier = await this.#verifier().catch(refuseWithin(`${KEY} has invalid configuration`));
    for (const assertion of this.#assertions) {
      within(`${KEY}.claim_assertion ${JSON.stringify(assertion)} is invalid`, () => compileAssertion(assertion, 'fake', verifier));
    }
  }

  /** @throws LictorError `permission-denied`, or `invalid-argument` for a name that no node can have */
  async authorize(node: string, jwt: string, signal: AbortSignal | undefined): Promise<void> {
    // The name becomes part of the assertions.
    if (!isHostLikeName(node)) {
      throw new LictorError(
        'invalid-argument',
        'Invalid request field: node must be 1 to 128 letters, digits, dots, dashes or underscores',
      );
    }
    if (jwt.length > MAX_JWT_LENGTH) throw denied(`the JWT is longer than ${MAX_JWT_LENGTH} characters`);
    const verifier = await this.#verifier();
    const { fields } = await verifier.verify(jwt.trim(), signal).catch((thrown: unknown) => {
      throw denied(`Failed JWT authorization: ${LictorError.from(thrown).message}`);
    });
    if (!this.#assertions.every((assertion) => compileAssertion(assertion, node, verifier)(fields))) {
      throw denied('Failed JWT claim assertion');
    }
  }
}

function compileAssertion(assertion: string, node: string, { selectors }: Verifier): Filter {
  const variables = new Map(Object.entries({ node, segment: '', partition: 'default' }));
  return compileFilter(interpolate(assertion, variables), selectors);
}

function denied(reason: string): LictorError {
  return new LictorError('permission-denied', `Permission denied: ${reason}`);
}
