import { hideInText } from '@lictor/base';
import { fields } from '@lictor/mesh/internal';
import { schema } from '@lictor/protocol/internal';
import { fetchJson } from './json.ts';
import { jwtHeader } from './jwt/signature.ts';
import { obeyRetryAfter } from './outbound.ts';
import { decodeSettings, isCertificatePem, parseEndpoint, urlBelow } from './settings.ts';
import { type MethodConfig, refuse, refuseWithin, type Verifier, type VerifierDeps } from './verifier.ts';

const NAME_ANNOTATION = 'consul.hashicorp.com/service-name';
const ACCOUNT_USER = /^system:serviceaccount:([a-z0-9][a-z0-9-]*):([a-z0-9][a-z0-9.-]*)$/;
const TEXT = { kind: 'string' } as const;

const { boolean, list, object, record, string } = schema;
const settings = object({ Host: string(), CACert: string(), ServiceAccountJWT: string(), BoundAudiences: list(string()) });
const tokenReview = object({
  status: object({
    authenticated: boolean(),
    error: string(),
    audiences: list(string()),
    user: object({ username: string(), uid: string() }),
  }),
});
const serviceAccount = object({ metadata: object({ annotations: record(string()) }) });

/** Verifies service account tokens with the TokenReview API of Kubernetes. It never uses the credentials of the server's own pod. */
export function createKubernetesVerifier(config: MethodConfig, { outbound, clock }: VerifierDeps): Verifier {
  const { Host, CACert, ServiceAccountJWT, BoundAudiences } = decodeSettings(settings, config);
  const reviewerToken = ServiceAccountJWT.trim();
  if (Host === '') refuse('Config.Host is required');
  if (CACert === '') refuse('Config.CACert is required');
  if (!isCertificatePem(CACert)) refuse('error parsing kubernetes ca cert: data does not contain any valid RSA or ECDSA certificates');
  if (reviewerToken === '') refuse('Config.ServiceAccountJWT is required');
  if (jwtHeader(reviewerToken) === undefined) refuse('Config.ServiceAccountJWT is not a valid JWT');
  if (BoundAudiences.includes('')) refuse('Config.BoundAudiences must not have an empty audience');
  const api = parseEndpoint('Config.Host', Host.includes('://') ? Host : `https://${Host}`, outbound);
  const connection = { caPem: CACert, headers: { authorization: `Bearer ${reviewerToken}`, 'content-type': 'application/json' } };
  const retrying = obeyRetryAfter(outbound, clock);

  return {
    selectors: fields({ serviceaccount: fields({ namespace: TEXT, name: TEXT, uid: TEXT }) }),
    variableNames: ['serviceaccount.namespace', 'serviceaccount.name', 'serviceaccount.uid'],
    verify: async (token, signal) => {
      if (jwtHeader(token) === undefined) refuse('failed to parse and validate JWT: the bearer token is not a signed JWT');
      // When the review names no audiences, Kubernetes requires the audience of its own API server.
      const spec = { token, ...(BoundAudiences.length > 0 && { audiences: BoundAudiences }) };
      const { status } = await fetchJson(retrying, tokenReview, {
        ...connection,
        signal,
        url: urlBelow(api, '/apis/authentication.k8s.io/v1/tokenreviews'),
        body: JSON.stringify({ apiVersion: 'authentication.k8s.io/v1', kind: 'TokenReview', spec }),
      }).catch(refuseWithin('token review failed'));
      if (status.error !== '') refuse(`lookup failed: ${hideInText(status.error, [token, reviewerToken])}`);
      if (!status.authenticated) refuse('lookup failed: service account jwt not valid');
      // An authenticator that ignores audiences also reports success, so the TokenReview API requires its clients to check the returned
      // audiences.
      if (BoundAudiences.length > 0 && !BoundAudiences.some((each) => status.audiences.includes(each))) {
        refuse('lookup failed: the token is not valid for any bound audience');
      }
      const [, namespace = '', name = ''] =
        ACCOUNT_USER.exec(status.user.username) ?? refuse('lookup failed: username returned is not a service account');

      const { metadata } = await fetchJson(retrying, serviceAccount, {
        ...connection,
        signal,
        url: urlBelow(api, `/api/v1/namespaces/${namespace}/serviceaccounts/${name}`),
      }).catch(refuseWithin('annotation lookup failed'));
      const account = { namespace, name: metadata.annotations[NAME_ANNOTATION] ?? name, uid: status.user.uid };
      return {
        fields: { serviceaccount: account },
        variables: new Map(Object.entries(account).map(([key, value]) => [`serviceaccount.${key}`, value])),
      };
    },
  };
}
