import { type CallOptions, LictorError, type RpcMethod, type RpcReply, type RpcRequest, type ServerRpc } from '@lictor/protocol';
import type { ServerAclConfig } from './config.ts';

type Routes = { readonly [M in RpcMethod]?: (request: RpcRequest<M>, options: CallOptions) => Promise<RpcReply<M>> };

const TOKEN_MISSING = 'token does not exist: ACL not found';

/** Consul's error for a request about a token that does not exist. */
export function tokenMissing(): LictorError {
  return new LictorError('permission-denied', TOKEN_MISSING);
}

/**
 * Makes a secondary datacenter read from the primary the tokens that it does not have: all of them without token replication, and otherwise those
 * that have not arrived yet. The primary's local tokens do not exist here.
 */
export function withPrimaryTokenReads(server: ServerRpc, config: ServerAclConfig, datacenter: string): ServerRpc {
  if (config.primaryDatacenter === datacenter) return server;
  const remote = remoteReads(server, config);
  const routes: Routes = config.replicatesTokens ? localReadsFirst(server, remote) : remote;
  return {
    call: (method, request, options = {}) => {
      const route = Object.hasOwn(routes, method) && (options.datacenter || datacenter) === datacenter ? routes[method] : undefined;
      return route === undefined ? server.call(method, request, options) : route(request, options);
    },
  };
}

function remoteReads(server: ServerRpc, { primaryDatacenter }: ServerAclConfig) {
  // An applied index of this datacenter means nothing there.
  const there = ({ query: { appliedIndex: _local, ...query } = {}, ...options }: CallOptions): CallOptions => ({
    ...options,
    query,
    datacenter: primaryDatacenter,
  });
  return {
    'ACL.TokenRead': async (request, options) => {
      const { meta, value } = await server.call('ACL.TokenRead', request, there(options));
      return { meta, value: value?.token.Local === false ? value : null };
    },
    'ACL.TokenSelf': async (request, options) => {
      const reply = await server.call('ACL.TokenSelf', request, there(options));
      if (reply.value.Local) throw tokenMissing();
      return reply;
    },
    'ACL.TokenList': async (request, options) => {
      const { meta, value } = await server.call('ACL.TokenList', request, there(options));
      return { meta, value: value.filter(({ Local }) => !Local) };
    },
  } satisfies Routes;
}

/** The answers keep the indexes of this datacenter, where the caller's next blocking query will wait. */
function localReadsFirst(server: ServerRpc, remote: ReturnType<typeof remoteReads>): Routes {
  return {
    'ACL.TokenRead': async (request, options) => {
      const local = await server.call('ACL.TokenRead', request, options);
      if (local.value !== null) return local;
      // The local answer stands when the primary is out of reach, or does not know the caller's local token.
      const { value } = await remote['ACL.TokenRead'](request, { ...options, query: {} }).catch(() => local);
      return { meta: local.meta, value };
    },
    'ACL.TokenSelf': (request, options) =>
      server.call('ACL.TokenSelf', request, options).catch(async (thrown: unknown) => {
        if (LictorError.from(thrown).message !== TOKEN_MISSING) throw thrown;
        const { meta, value } = await remote['ACL.TokenSelf'](request, { ...options, query: {} });
        return { meta: { ...meta, index: 1 }, value };
      }),
  };
}
