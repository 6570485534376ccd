import { type MethodConfig, refuse, type Verifier, type VerifierDeps } from '../verifier.ts';
import { audiencesOf, refuseClaims, validateAudience, validateClaimTimes, validateIssuer, validateOpenIdClaims } from './claims.ts';
import { issuerByDiscovery, issuerByJwks, type JwtIssuer } from './issuer.ts';
import { describeMappings, identityOfClaims } from './mappings.ts';
import { decodeJwtSettings, type JwtSettings } from './settings.ts';
import { parseAlgorithms, staticKeys, verifyJwtSignature } from './signature.ts';

/** Accepts JWTs that one issuer has signed. */
export function createJwtVerifier(config: MethodConfig, deps: VerifierDeps): Verifier {
  const settings = decodeJwtSettings('jwt', config);
  const { keys, probe } = issuerOf(settings, deps);
  const algorithms = parseAlgorithms(settings.JWTSupportedAlgs);
  return {
    ...describeMappings(settings),
    probe,
    verify: async (token) => {
      const claims = await verifyJwtSignature(token, algorithms, keys);
      validateIssuer(claims, settings.BoundIssuer);
      validateClaimTimes(claims, deps.clock.now(), settings);
      validateAudience(claims, settings.BoundAudiences);
      if (settings.OIDCDiscoveryURL !== '') {
        validateOpenIdClaims(claims, settings.OIDCDiscoveryURL);
      } else if (settings.BoundAudiences.length === 0 && audiencesOf(claims).length > 0) {
        refuseClaims('audience claim found in JWT but no audiences are bound');
      }
      return identityOfClaims(claims, settings);
    },
  };
}

function issuerOf(settings: JwtSettings, deps: VerifierDeps): JwtIssuer {
  const { JWTValidationPubKeys, JWKSURL, JWKSCACert, OIDCDiscoveryURL, OIDCDiscoveryCACert } = settings;
  if ([JWTValidationPubKeys, JWKSURL, OIDCDiscoveryURL].filter(({ length }) => length > 0).length !== 1) {
    refuse(`exactly one of 'JWTValidationPubKeys', 'JWKSURL', or 'OIDCDiscoveryURL' must be set for type "jwt"`);
  }
  if (JWKSURL === '' && JWKSCACert !== '') refuse("'JWKSCACert' should not be set unless 'JWKSURL' is set");
  if (OIDCDiscoveryURL !== '') return issuerByDiscovery(OIDCDiscoveryURL, OIDCDiscoveryCACert, deps);
  if (OIDCDiscoveryCACert !== '') refuse("'OIDCDiscoveryCACert' should not be set unless 'OIDCDiscoveryURL' is set");
  if (JWKSURL !== '') return issuerByJwks(JWKSURL, JWKSCACert, deps);
  return { keys: staticKeys(JWTValidationPubKeys), probe: async () => undefined };
}
