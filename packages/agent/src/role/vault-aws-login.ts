import { findAwsIdentity, signCallerIdentity } from '@lictor/cloud';
import type { SignedStsRequest } from '@lictor/pki/internal';
import { Secret } from '@lictor/protocol/internal';

type Texts = Readonly<Record<string, string>>;

/** Signs the request of a login to Vault by AWS IAM. `params` are those that Consul takes for this auth method. */
export async function signStsRequest(params: Texts, signedHeaders: Texts): Promise<SignedStsRequest> {
  const { access_key: accessKeyId = '', secret_key: secretKey = '', session_token: sessionToken = '' } = params;
  const identity = await findAwsIdentity({
    region: params['region'],
    defaultRegion: 'us-east-1',
    keys: { accessKeyId, secretAccessKey: new Secret(secretKey), sessionToken: new Secret(sessionToken) },
    profile: params['profile'],
    credentialsFile: params['filename'],
    roleArn: params['role_arn'],
    roleSessionName: params['role_session_name'],
    webIdentityTokenFile: params['web_identity_token_file'],
    stsEndpoint: params['sts_endpoint'],
  });
  const { method, url, headers, body } = await signCallerIdentity(identity, signedHeaders);
  return { method, url: url.href, headers: Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, [value]])), body };
}
