import { isTokenNotFound } from '@lictor/mesh/internal';
import { LictorError, NO_TOKEN, Secret } from '@lictor/protocol/internal';
import type { GrpcService } from '../grpc/call.ts';
import { UnauthenticatedError } from '../grpc/status.ts';
import type { GrpcApiDeps } from './deps.ts';
import { refuseTenancy, unary } from './methods.ts';

/** The exchange of an identity from an auth method for a token. */
export function aclService({ server }: GrpcApiDeps): GrpcService {
  return {
    Login: unary('hashicorp.consul.acl.Login', async (request) => {
      refuseTenancy(request);
      const { auth_method: AuthMethod = '', bearer_token: BearerToken = '', meta: Meta = {}, datacenter = '' } = request;
      const { value } = await server
        .call('ACL.Login', { AuthMethod, BearerToken, Meta }, { token: NO_TOKEN, datacenter })
        .catch((thrown: unknown) => {
          const error = LictorError.from(thrown);
          throw error.code === 'rejected' ? new UnauthenticatedError(error.message) : error;
        });
      return { token: { accessor_id: value.AccessorID, secret_id: value.SecretID } };
    }),
    Logout: unary('hashicorp.consul.acl.Logout', async ({ token = '', datacenter = '' }) => {
      if (token === '') throw new LictorError('invalid-argument', 'token is required');
      await server.call('ACL.Logout', {}, { token: new Secret(token), datacenter }).catch((error: unknown) => {
        // A repeated logout succeeds, because the token is already deleted.
        if (!isTokenNotFound(error)) throw error;
      });
      return {};
    }),
  };
}
