import type { AwsIdentity } from './access.ts';
import { iamEndpoint } from './endpoints.ts';
import { sendQuery, textAt } from './query.ts';
import { type HeaderValues, type SignedRequest, signRequest } from './signed-request.ts';

const GET_CALLER_IDENTITY = 'Action=GetCallerIdentity&Version=2011-06-15';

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
