import type { LoginParams, LoginSource } from './auth-method.ts';
import type { StsSigner, VaultDependencies } from './ports.ts';

type LoginDependencies = Pick<VaultDependencies, 'readCredential' | 'signStsRequest'>;

/** Returns the body of a login request. @throws Error when a file or the cloud's credentials cannot be read */
export async function loginBodyOf(source: LoginSource, deps: LoginDependencies): Promise<LoginParams> {
  const read = async (file: string): Promise<string> => (await deps.readCredential(file)).trim();
  switch (source.kind) {
    case 'given':
      return source.params;
    case 'jwt-file':
      return { role: source.role, jwt: await read(source.file) };
    case 'approle-files': {
      // A role may be bound to addresses instead of a secret ID.
      const secretId = source.secretIdFile === '' ? '' : await read(source.secretIdFile);
      return { role_id: await read(source.roleIdFile), ...(secretId !== '' && { secret_id: secretId }) };
    }
    case 'aws':
      return awsLoginBody(source.params, deps.signStsRequest);
  }
}

async function awsLoginBody(params: Readonly<Record<string, string>>, sign: StsSigner): Promise<LoginParams> {
  const { role = '', header_value: serverId = '' } = params;
  const { method, url, headers, body } = await sign(params, serverId === '' ? {} : { 'X-Vault-AWS-IAM-Server-ID': serverId });
  return {
    ...(role !== '' && { role }),
    iam_http_request_method: method,
    iam_request_url: base64(url),
    iam_request_headers: base64(JSON.stringify(headers)),
    iam_request_body: base64(body),
  };
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}
