import type { IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { defaultProvider } from '@aws-sdk/credential-provider-node';
import { requestOutside } from '@lictor/base/system';
import { tlsOptionsForUrl } from '@lictor/pki/internal';
import { loadConfig } from '@smithy/core/config';
import aws4, { type Credentials } from 'aws4';
import type { AwsFlags } from './aws-flags.ts';

const GET_CALLER_IDENTITY = 'Action=GetCallerIdentity&Version=2011-06-15';
const STS_TIMEOUT_MS = 30_000;

type HeaderValues = Readonly<Record<string, string>>;

interface Endpoint {
  readonly service: 'sts' | 'iam';
  readonly region: string;
  readonly url: URL;
}

/** Signs `sts:GetCallerIdentity` for a server to send, in the form of Consul's bearer token. The secret key stays on this machine. */
export async function createAwsBearerToken(flags: AwsFlags): Promise<string> {
  const region = flags['aws-region'] || (await findRegion());
  const sts = stsEndpoint(region, flags['aws-sts-endpoint']);
  const credentials = await findCredentials(flags, region);
  const serverId = flags['aws-server-id-header-value'];
  const common: HeaderValues = serverId === '' ? {} : { 'X-Consul-Iam-Serverid': serverId };
  const entity = flags['aws-include-entity'] ? await entityHeaders(sts, common, credentials) : {};
  const toBase64 = (value: string): string => Buffer.from(value).toString('base64');
  return JSON.stringify({
    iam_http_request_method: 'POST',
    iam_request_url: toBase64(sts.url.href),
    iam_request_headers: toBase64(encodeHeaders(sign(sts, GET_CALLER_IDENTITY, { ...common, ...entity }, credentials))),
    iam_request_body: toBase64(GET_CALLER_IDENTITY),
  });
}

async function findRegion(): Promise<string> {
  const region = await loadConfig({
    environmentVariableSelector: (env) => env['AWS_REGION'] || env['AWS_DEFAULT_REGION'] || undefined,
    configFileSelector: (profile) => profile['region'],
    default: '',
  })();
  if (region === '') throw new Error('AWS region not found: set -aws-region or AWS_REGION');
  return region;
}

async function findCredentials(flags: AwsFlags, region: string): Promise<Credentials> {
  const { 'aws-access-key-id': accessKeyId, 'aws-secret-access-key': secretAccessKey, 'aws-session-token': sessionToken } = flags;
  if (accessKeyId !== '') return { accessKeyId, secretAccessKey, sessionToken };
  const endpoint = flags['aws-sts-endpoint'];
  return defaultProvider({ clientConfig: { region, ...(endpoint !== '' && { endpoint }) } })();
}

function stsEndpoint(region: string, given: string): Endpoint {
  const address = given || `sts.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`;
  const url = URL.parse(address.includes('://') ? address : `https://${address}`);
  if (url === null) throw new Error(`invalid STS endpoint ${JSON.stringify(address)}`);
  return { service: 'sts', region: url.host === 'sts.amazonaws.com' ? 'us-east-1' : region, url };
}

/** IAM has one endpoint in each partition of AWS. */
function iamEndpoint(region: string): Endpoint {
  if (region.startsWith('cn-')) return { service: 'iam', region: 'cn-north-1', url: new URL('https://iam.cn-north-1.amazonaws.com.cn') };
  if (region.startsWith('us-gov-')) return { service: 'iam', region: 'us-gov-west-1', url: new URL('https://iam.us-gov.amazonaws.com') };
  return { service: 'iam', region: 'us-east-1', url: new URL('https://iam.amazonaws.com') };
}

/** The headers that carry a signed request for the caller's own role or user. */
async function entityHeaders(sts: Endpoint, common: HeaderValues, credentials: Credentials): Promise<HeaderValues> {
  const arn = await fetchOwnArn(sts, credentials);
  const role = /:assumed-role\/([^/]+)/.exec(arn)?.[1];
  const name = role ?? /:user\/(?:.*\/)?([^/]+)$/.exec(arn)?.[1];
  if (name === undefined) throw new Error(`${arn} is neither an IAM user nor an IAM role`);
  const kind = role === undefined ? 'User' : 'Role';
  const body = `Action=Get${kind}&${kind}Name=${encodeURIComponent(name)}&Version=2010-05-08`;
  const iam = iamEndpoint(sts.region);
  // Consul finds these names only in Go's canonical spelling.
  return {
    'X-Consul-Iam-Getentity-Method': 'POST',
    'X-Consul-Iam-Getentity-Url': iam.url.href,
    'X-Consul-Iam-Getentity-Headers': encodeHeaders(sign(iam, body, common, credentials)),
    'X-Consul-Iam-Getentity-Body': body,
  };
}

async function fetchOwnArn(sts: Endpoint, credentials: Credentials): Promise<string> {
  const headers = sign(sts, GET_CALLER_IDENTITY, {}, credentials);
  const tls = await tlsOptionsForUrl(sts.url);
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    requestOutside(sts.url, { ...tls, method: 'POST', headers, signal: AbortSignal.timeout(STS_TIMEOUT_MS) })
      .on('response', resolve)
      .on('error', reject)
      .end(GET_CALLER_IDENTITY);
  });
  const xml = await text(response);
  const arn = /<Arn>([^<]+)</.exec(xml)?.[1];
  if (response.statusCode === 200 && arn !== undefined) return arn;
  throw new Error(`${sts.url.host} answered with status ${response.statusCode}: ${/<Code>(\w+)</.exec(xml)?.[1] ?? 'unknown error'}`);
}

/** @returns all headers of the signed request but `Host`, which the URL gives */
function sign({ service, region, url }: Endpoint, body: string, headers: HeaderValues, credentials: Credentials): HeaderValues {
  const signed = aws4.sign(
    { service, region, method: 'POST', host: url.host, path: url.pathname, headers: { ...headers }, body },
    credentials,
  );
  const { Host: _host, ...others } = signed.headers ?? {};
  return Object.fromEntries(Object.entries(others).map(([name, value]) => [name, String(value)]));
}

/** The JSON of Go's `http.Header`. */
function encodeHeaders(headers: HeaderValues): string {
  return JSON.stringify(Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, [value]])));
}
