import {
  aclPolicy,
  aclRole,
  type AclTokenFilter,
  aclTokenRequest,
  decode,
  type RpcMethod,
  type RpcRequest,
  type RpcValue,
  Secret,
  type ServerRpc,
} from '@lictor/protocol/internal';
import { DEFAULT_ACL_CONFIG, type ServerAclConfig } from '../acl/config.ts';

export const MANAGEMENT_SECRET = 'management-secret';

/** ACLs with default deny and a management token. */
export const TEST_ACL_CONFIG: ServerAclConfig = {
  ...DEFAULT_ACL_CONFIG,
  defaultPolicy: 'deny',
  initialManagementToken: new Secret(MANAGEMENT_SECRET),
};

/** Calls a server with one token. Tokens, policies and roles are given as in the HTTP API. */
export function aclCaller({ port }: { readonly port: ServerRpc }, secret = MANAGEMENT_SECRET) {
  const call = async <M extends RpcMethod>(method: M, request: RpcRequest<M>): Promise<RpcValue<M>> =>
    (await port.call(method, request, { token: new Secret(secret) })).value as RpcValue<M>;
  return {
    call,
    setPolicy: (body: object) => call('ACL.PolicySet', decode(aclPolicy, body)),
    setRole: (body: object) => call('ACL.RoleSet', decode(aclRole, body)),
    createToken: (body: object = {}) => call('ACL.TokenSet', { token: decode(aclTokenRequest, body), isCreate: true }),
    updateToken: (body: object) => call('ACL.TokenSet', { token: decode(aclTokenRequest, body), isCreate: false }),
    readToken: async (id: string) => (await call('ACL.TokenRead', { id, isExpanded: false }))?.token,
    listTokens: (filter: Partial<AclTokenFilter> = {}) =>
      call('ACL.TokenList', { policy: '', role: '', authMethod: '', serviceName: '', ...filter }),
  };
}
