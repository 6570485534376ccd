import { lazyPromise, memoised } from '@lictor/base';
import type { AclAuthMethod } from '@lictor/protocol/internal';
import { createOutbound } from './outbound.ts';
import { systemNetwork } from './system-network.ts';
import { type MethodConfig, refuse, type Verifier, type VerifierDeps } from './verifier.ts';

type CreateVerifier = (config: MethodConfig, deps: VerifierDeps) => Verifier;

/** The verifiers by type of auth method. Each is imported with its libraries only when a method first uses it. */
const TYPES = new Map<string, () => Promise<CreateVerifier>>([
  ['aws-iam', async () => (await import('./aws-iam/aws-iam.ts')).createAwsIamVerifier],
  ['jwt', async () => (await import('./jwt/jwt.ts')).createJwtVerifier],
  ['kubernetes', async () => (await import('./kubernetes.ts')).createKubernetesVerifier],
  ['oidc', async () => (await import('./jwt/oidc.ts')).createOidcVerifier],
]);

/** @throws LictorError for an unknown type or invalid settings */
export type VerifierOf = (method: AclAuthMethod) => Promise<Verifier>;

/** Keeps one verifier for each row, so cached keys and pending logins end when their method is changed or deleted. */
export function createVerifiers(allowedHosts: readonly string[], { clock, random, logger }: Omit<VerifierDeps, 'outbound'>): VerifierOf {
  const create: VerifierOf = async ({ Name, Type, Config }) => {
    const load = TYPES.get(Type) ?? refuse(`Type should be one of: [${[...TYPES.keys()].join(' ')}]`);
    // Each method has its own limit of requests, so that a slow provider does not keep the users of others out.
    const outbound = createOutbound(allowedHosts, clock, systemNetwork);
    return (await load())(Config, { clock, random, outbound, logger: logger.with({ auth_method: Name }) });
  };
  const loaderOf = memoised((method: AclAuthMethod) => lazyPromise(() => create(method)));
  return (method) => loaderOf(method)();
}
