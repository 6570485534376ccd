import { findAwsIdentity, signCallerIdentity, type SignedRequest, signOwnEntity } from '@lictor/cloud';
import { Secret } from '@lictor/protocol/internal';
import type { AwsFlags } from './aws-flags.ts';

/** Signs `sts:GetCallerIdentity` for a server to send, in the form of Consul's bearer token. The secret key stays on this machine. */
export async function createAwsBearerToken(flags: AwsFlags): Promise<string> {
  const access = {
    region: flags['aws-region'],
    stsEndpoint: flags['aws-sts-endpoint'],
    keys: {
      accessKeyId: flags['aws-access-key-id'],
      secretAccessKey: new Secret(flags['aws-secret-access-key']),
      sessionToken: new Secret(flags['aws-session-token']),
    },
  };
  const identity = await findAwsIdentity(access, '-aws-region');
  const serverId = flags['aws-server-id-header-value'];
  const common = serverId === '' ? {} : { 'X-Consul-Iam-Serverid': serverId };
  const entity = flags['aws-include-entity'] ? entityHeaders(await signOwnEntity(identity, common)) : {};
  const request = await signCallerIdentity(identity, { ...common, ...entity });
  const toBase64 = (value: string): string => Buffer.from(value).toString('base64');
  return JSON.stringify({
    iam_http_request_method: request.method,
    iam_request_url: toBase64(request.url.href),
    iam_request_headers: toBase64(encodeHeaders(request)),
    iam_request_body: toBase64(request.body),
  });
}

/** The headers that carry the signed request for the caller's own role or user. Consul finds them only in Go's canonical spelling. */
function entityHeaders(request: SignedRequest): Record<string, string> {
  return {
    'X-Consul-Iam-Getentity-Method': request.method,
    'X-Consul-Iam-Getentity-Url': request.url.href,
    'X-Consul-Iam-Getentity-Headers': encodeHeaders(request),
    'X-Consul-Iam-Getentity-Body': request.body,
  };
}

/** The JSON of Go's `http.Header`. */
function encodeHeaders({ headers }: SignedRequest): string {
  return JSON.stringify(Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, [value]])));
}
