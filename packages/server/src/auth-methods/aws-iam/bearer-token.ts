import { schema } from '@lictor/protocol/internal';
import { decodeJson } from '../json.ts';
import { type OutboundRequest, refuse } from '../verifier.ts';

const SERVER_ID_HEADER = 'X-Consul-IAM-ServerID';
const AUTHORIZATION = /^AWS4-HMAC-SHA256 Credential=[^\s,=]+, ?SignedHeaders=([^\s,=]+), ?Signature=[0-9a-f]{64}$/;
const USUAL_AMZ_HEADER = /^x-amz-(?:algorithm|content-sha256|credential|date|security-token|signature|signedheaders)$/;
/** Headers that would change how the request travels or how the answer is encoded. */
const TRANSPORT_HEADER = /^(?:accept.*|connection|content-(?:encoding|length)|expect|proxy-.*|te|trailer|transfer-encoding|upgrade)$/;
/** The hosts of STS and IAM. The region is matched strictly, because AWS customers control names such as `sts.s3.amazonaws.com`. */
const AWS_HOST = /^(sts|iam)(?:-fips)?(?:\.us-gov|\.[a-z]{2}(?:-gov)?-[a-z]+-\d{1,2})?\.amazonaws\.com(?:\.cn)?$/;

/** The actions that a caller can have the server send, each with its parameters beside `Version`. */
const ACTIONS = {
  sts: new Map([['GetCallerIdentity', 'Action']]),
  iam: new Map([
    ['GetRole', 'Action,RoleName'],
    ['GetUser', 'Action,UserName'],
  ]),
};

const { list, object, record, string } = schema;
const bearerToken = object({
  iam_http_request_method: string(),
  iam_request_url: string(),
  iam_request_headers: string(),
  iam_request_body: string(),
});
const headerLists = record(list(string()));

/** A request to AWS that the caller has signed. Nothing in it is trusted. */
export interface SignedRequest {
  readonly service: keyof typeof ACTIONS;
  readonly method: string;
  readonly url: string;
  /** By lower-case name. */
  readonly headers: ReadonlyMap<string, string>;
  readonly body: string;
}

export interface RelayRules {
  /** The operator's replacements for the endpoints of AWS. */
  readonly endpoints: Readonly<Record<SignedRequest['service'], URL | undefined>>;
  /** The value that the signed server ID header must have; empty when the header is not required. */
  readonly serverId: string;
  /** Further `x-amz-` headers, in lower case. */
  readonly allowedHeaders: readonly string[];
}

/** Reads Consul's bearer token, which is a signed `sts:GetCallerIdentity` as JSON. */
export function parseIdentityRequest(text: string): SignedRequest {
  const token = decodeJson(bearerToken, text, 'invalid token: it');
  const fromBase64 = (value: string): string => Buffer.from(value, 'base64').toString();
  return {
    service: 'sts',
    method: token.iam_http_request_method,
    url: fromBase64(token.iam_request_url),
    headers: parseHeaders(fromBase64(token.iam_request_headers)),
    body: fromBase64(token.iam_request_body),
  };
}

/** Reads the signed `iam:GetRole` or `iam:GetUser` that travels in the headers of the identity request. */
export function parseEntityRequest({ headers }: SignedRequest): SignedRequest {
  const part = (suffix: string): string => {
    const name = `X-Consul-IAM-GetEntity-${suffix}`;
    return headers.get(name.toLowerCase()) ?? refuse(`missing header "${name}": log in with -aws-include-entity`);
  };
  return { service: 'iam', method: part('Method'), url: part('URL'), headers: parseHeaders(part('Headers')), body: part('Body') };
}

/** Builds the request that is relayed to AWS. @throws LictorError unless the signed request is an allowed action of the expected service */
export function toRelayedRequest(request: SignedRequest, rules: RelayRules): OutboundRequest {
  if (request.method !== 'POST') refuse('iam_http_request_method must be POST');
  const signedUrl = URL.parse(request.url) ?? refuse('invalid token: its URL is malformed');
  const url = targetOf(request.service, signedUrl, rules.endpoints[request.service]);
  validateBody(request);
  return { url, headers: { ...relayedHeaders(request, rules), host: signedUrl.host }, body: request.body };
}

function parseHeaders(json: string): ReadonlyMap<string, string> {
  const lists = decodeJson(headerLists, json, 'invalid token: its list of headers');
  return new Map(Object.entries(lists).map(([name, values]) => [name.toLowerCase(), values.join(',')]));
}

function targetOf(service: string, signed: URL, endpoint: URL | undefined): URL {
  // AWS also reads the action from the query (CVE-2020-16250).
  if (signed.search !== '') refuse('invalid token: its URL has a query');
  const withoutSlash = ({ href }: URL): string => href.replace(/\/$/, '');
  if (endpoint !== undefined && withoutSlash(signed) === withoutSlash(endpoint)) return signed;
  const isAws = AWS_HOST.exec(signed.host)?.[1] === service && signed.href === `https://${signed.host}/`;
  return isAws ? (endpoint ?? signed) : refuse(`invalid ${service.toUpperCase()} hostname or URL: ${JSON.stringify(signed.host)}`);
}

function validateBody({ service, body }: SignedRequest): void {
  const form = new URLSearchParams(body);
  const names = [...form.keys()].filter((name) => name !== 'Version').sort();
  // Some parsers also separate parameters at a semicolon.
  if (body.includes(';') || ACTIONS[service].get(form.get('Action') ?? '') !== names.join()) {
    refuse(`iam_request_body error: expected ${[...ACTIONS[service].keys()].join(' or ')} without further fields`);
  }
}

function relayedHeaders({ headers }: SignedRequest, { serverId, allowedHeaders }: RelayRules): Record<string, string> {
  const signed = AUTHORIZATION.exec(headers.get('authorization') ?? '')?.[1] ?? refuse('missing or malformed Authorization header');
  const signedNames = new Set(signed.split(';'));
  if (serverId !== '') {
    const name = SERVER_ID_HEADER.toLowerCase();
    if (!headers.has(name)) refuse(`missing header "${SERVER_ID_HEADER}": log in with -aws-server-id-header-value`);
    if (headers.get(name) !== serverId) refuse(`the header "${SERVER_ID_HEADER}" differs from the auth method's ServerIDHeaderValue`);
    if (!signedNames.has(name)) refuse("server id header wasn't signed");
  }
  const isRelayed = (name: string): boolean => {
    if (name === 'authorization' || name === 'content-type') return true;
    if (!name.startsWith('x-amz-')) return signedNames.has(name) && !TRANSPORT_HEADER.test(name);
    return USUAL_AMZ_HEADER.test(name) || allowedHeaders.includes(name) || refuse(`invalid request header: ${JSON.stringify(name)}`);
  };
  return Object.fromEntries([...headers].filter(([name]) => isRelayed(name)));
}
