import { readFile } from 'node:fs/promises';
import type { AwsAccess, AwsCredentials, AwsEndpoint, AwsIdentity } from './access.ts';
import { iamEndpoint, regionalEndpoint } from './endpoints.ts';
import { sendQuery, textAt } from './query.ts';
import { createRequestHandler } from './request-handler.ts';
import { type HeaderValues, type SignedRequest, signRequest } from './signed-request.ts';

type CredentialSource = AwsIdentity['credentials'];

/** Without a logger, the SDK writes advice to the console, between the lines of the agent's log. */
const SILENT = { debug() {}, info() {}, warn() {}, error() {} };

const GET_CALLER_IDENTITY = 'Action=GetCallerIdentity&Version=2011-06-15';

/**
 * Finds the region as other AWS tools do. Credentials are looked for when they are first needed.
 * @param regionSetting what the user calls `access.region`
 * @throws Error when there is no region
 */
export async function findAwsIdentity(access: AwsAccess, regionSetting = 'the region'): Promise<AwsIdentity> {
  const region = access.region || (await findConfiguredRegion(access)) || access.defaultRegion;
  if (!region) throw new Error(`AWS region not found: set ${regionSetting} or AWS_REGION`);
  // The region becomes part of host names.
  if (!/^[\w-]+$/.test(region)) throw new Error(`invalid AWS region ${JSON.stringify(region)}`);
  const sts = regionalEndpoint('sts', region, access.stsEndpoint);
  const own = await ownCredentials(access, region);
  return { region, sts, credentials: access.roleArn ? () => assumeRole(access, sts, own) : own };
}

/** Returns the region of the environment or the profile, which is empty when they name none. */
export async function findConfiguredRegion({ profile }: AwsAccess): Promise<string> {
  const { loadConfig } = await import('./sdk.ts');
  return loadConfig(
    {
      environmentVariableSelector: (env) => env['AWS_REGION'] || env['AWS_DEFAULT_REGION'] || undefined,
      configFileSelector: (section) => section['region'],
      default: '',
    },
    profile ? { profile } : {},
  )();
}

/**
 * Signs `sts:GetCallerIdentity` for another party to send, which thereby learns who has signed. The secret key stays on this machine.
 * @param headers further headers that the signature covers, such as the ID of the server for which it is meant
 */
export async function signCallerIdentity({ sts, credentials }: AwsIdentity, headers: HeaderValues = {}): Promise<SignedRequest> {
  return signRequest(sts, await credentials(), GET_CALLER_IDENTITY, headers);
}

/** Asks STS who the caller is, and signs `iam:GetRole` or `iam:GetUser` for that role or user. */
export async function signOwnEntity(identity: AwsIdentity, headers: HeaderValues = {}): Promise<SignedRequest> {
  const arn = textAt(await sendQuery(await signCallerIdentity(identity)), 'GetCallerIdentityResult', 'Arn');
  const role = /:assumed-role\/([^/]+)/.exec(arn)?.[1];
  const name = role ?? /:user\/(?:.*\/)?([^/]+)$/.exec(arn)?.[1];
  if (name === undefined) throw new Error(`${arn} is neither an IAM user nor an IAM role`);
  const kind = role === undefined ? 'User' : 'Role';
  const body = `Action=Get${kind}&${kind}Name=${encodeURIComponent(name)}&Version=2010-05-08`;
  return signRequest(iamEndpoint(identity.sts.region), await identity.credentials(), body, headers);
}

async function ownCredentials({ keys, profile, credentialsFile, stsEndpoint }: AwsAccess, region: string): Promise<CredentialSource> {
  if (keys?.accessKeyId) {
    const { accessKeyId, secretAccessKey, sessionToken } = keys;
    const session = sessionToken === undefined || sessionToken.isEmpty ? {} : { sessionToken: sessionToken.reveal() };
    return () => Promise.resolve({ accessKeyId, secretAccessKey: secretAccessKey.reveal(), ...session });
  }
  const { defaultProvider } = await import('./sdk.ts');
  return defaultProvider({
    ...(profile && { profile }),
    ...(credentialsFile && { filepath: credentialsFile }),
    // The SDK would read each file once for the whole process, which runs for longer than the keys in a file are valid.
    ignoreCache: true,
    logger: SILENT,
    clientConfig: { region, requestHandler: createRequestHandler(), ...(stsEndpoint && { endpoint: stsEndpoint }) },
  });
}

async function assumeRole(access: AwsAccess, sts: AwsEndpoint, own: CredentialSource): Promise<AwsCredentials> {
  const { roleArn = '', roleSessionName, webIdentityTokenFile } = access;
  const action = webIdentityTokenFile ? 'AssumeRoleWithWebIdentity' : 'AssumeRole';
  const form = new URLSearchParams({
    Action: action,
    Version: '2011-06-15',
    RoleArn: roleArn,
    RoleSessionName: roleSessionName || 'lictor',
  });
  if (webIdentityTokenFile) form.set('WebIdentityToken', (await readFile(webIdentityTokenFile, 'utf8')).trim());
  const answer = await sendQuery(
    webIdentityTokenFile
      ? { url: sts.url, headers: { 'content-type': 'application/x-www-form-urlencoded' }, body: form.toString() }
      : await signRequest(sts, await own(), form.toString()),
  );
  const field = (name: string): string => {
    const text = textAt(answer, `${action}Result`, 'Credentials', name);
    if (text === '') throw new Error(`the answer of ${sts.url.host} to ${action} has no ${name}`);
    return text;
  };
  return {
    accessKeyId: field('AccessKeyId'),
    secretAccessKey: field('SecretAccessKey'),
    sessionToken: field('SessionToken'),
    expiration: new Date(field('Expiration')),
  };
}
