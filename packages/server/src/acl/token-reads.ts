import {
  type CallOptions,
  type RpcMethod,
  type RpcReply,
  type RpcRequest,
  type ServerRpc,
  TokenMissingError,
} from '@lictor/protocol/internal';
import type { ServerAclConfig } from './config.ts';

type Routes = { readonly [M in RpcMethod]?: (request: RpcRequest<M>, options: CallOptions) => Promise<RpcReply<M>> };

/**
 * Routes a secondary datacenter's reads of tokens to the primary: always without token replication, and otherwise for tokens that have not
 * been replicated yet. The primary's local tokens are left out, because they are not valid here.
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
  // An applied index of this datacenter is dropped, because it has no meaning in the primary's log.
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
      if (reply.value.Local) throw new TokenMissingError();
      return reply;
    },
    'ACL.TokenList': async (request, options) => {
      const { meta, value } = await server.call('ACL.TokenList', request, there(options));
      return { meta, value: value.filter(({ Local }) => !Local) };
    },
  } satisfies Routes;
}

/**
 * Reads tokens locally, and asks the primary only for missing ones. Replies keep the indexes of this datacenter, because the caller's next
 * blocking query waits here.
 */
function localReadsFirst(server: ServerRpc, remote: ReturnType<typeof remoteReads>): Routes {
  return {
    'ACL.TokenRead': async (request, options) => {
      const local = await server.call('ACL.TokenRead', request, options);
      if (local.value !== null) return local;
      // The local reply is used when the primary is unreachable, or rejects the caller's token because it is a local one.
      const { value } = await remote['ACL.TokenRead'](request, { ...options, query: {} }).catch(() => local);
      return { meta: local.meta, value };
    },
    'ACL.TokenSelf': (request, options) =>
      server.call('ACL.TokenSelf', request, options).catch(async (thrown: unknown) => {
        if (!(thrown instanceof TokenMissingError)) throw thrown;
        const { meta, value } = await remote['ACL.TokenSelf'](request, { ...options, query: {} });
        return { meta: { ...meta, index: 1 }, value };
      }),
  };
}
