import '@lictor/protocol/internal/check-node';
import { Server as HttpServer } from 'node:http';
import { type ListenOptions, type Server, Socket } from 'node:net';
import { Readable } from 'node:stream';
import { Server as TlsServer } from 'node:tls';
import type { Logger } from '@lictor/base';
import type { FastifyInstance, FastifyPluginAsync, FastifyRequest, RawServerBase } from 'fastify';
import type { AnyLogger } from './logger.ts';
import { MeshError } from './mesh-error.ts';
import { join, type JoinOptions, Mesh } from './mesh.ts';
import { callerOf, type MeshCaller } from './server/caller.ts';
import type { MeshServerOptions } from './server/servers.ts';

declare module 'fastify' {
  interface FastifyInstance {
    /** The mesh, for calls to other services. It is closed together with the fastify instance. */
    readonly mesh: Mesh;
  }
  interface FastifyRequest {
    /** The service that has sent the request. @throws MeshError for a request of `inject` without `asCaller` */
    readonly caller: MeshCaller;
  }
}

export interface ConnectPluginOptions<Log extends AnyLogger = Logger> extends JoinOptions<Log>, MeshServerOptions {
  /** The name of the service of which this program is an instance. */
  readonly service: string;
}

/** The plugin that makes `fastify.listen` serve over the mesh only. Its symbols are those that the package fastify-plugin would set. */
export const connect: FastifyPluginAsync<ConnectPluginOptions<AnyLogger>, RawServerBase> = Object.assign(plugin, {
  [Symbol.for('skip-override')]: true,
  [Symbol.for('plugin-meta')]: { name: '@lictor/sdk/connect', fastify: '5.x' },
});

/**
 * Returns the options of `fastify.inject` that give its request a caller: `fastify.inject({ url: '/', ...asCaller('web') })`. Intentions do
 * not apply to such a request. The caller is part of the request's class and not of its headers, so no text from a network can name one.
 * @param caller The name of a service, or the whole identity. A name gets the datacenter `dc1` and a SPIFFE ID in `test.consul`
 */
export function asCaller(caller: string | MeshCaller): { readonly Request: object } {
  const identity: MeshCaller =
    typeof caller === 'string'
      ? { service: caller, datacenter: 'dc1', uri: `spiffe://test.consul/ns/default/dc/dc1/svc/${caller}` }
      : caller;
  class InjectedRequest extends Readable {
    get caller(): MeshCaller {
      return identity;
    }
  }
  return { Request: InjectedRequest };
}

async function plugin(fastify: FastifyInstance<RawServerBase>, options: ConnectPluginOptions<AnyLogger>): Promise<void> {
  const server: Server = fastify.server;
  if (server instanceof TlsServer) throw new MeshError('unsupported', "remove fastify's option `https`: the mesh brings its own TLS");
  // By default fastify has a logger without a level, which discards everything.
  const mesh = await join(options.service, fastify.log.level ? { logger: fastify.log, ...options } : options);
  fastify.addHook('onClose', () => mesh.close());
  fastify.decorate('mesh', mesh);
  fastify.decorateRequest('caller', {
    getter(this: Pick<FastifyRequest, 'raw'>) {
      if (!('caller' in this.raw))
        throw new MeshError('invalid', "the request has no caller: add ...asCaller('NAME') to the options of inject");
      return callerOf(this.raw);
    },
  });
  Mesh.partsOf(mesh).servers.add(server, server instanceof HttpServer ? 'http' : 'http2', options);
  preventSecondServer(server);
  // A request from any other server with these routes has bypassed the intentions. Those of `inject` pass, because they have no real
  // socket.
  fastify.addHook('onRequest', ({ raw }, reply, done) => {
    if ('caller' in raw || !(raw.socket instanceof Socket)) done();
    else void reply.code(403).send('the request has not come over the mesh\n');
  });
}

/**
 * Replaces the host `localhost`, for which fastify would open a second server without TLS on the other loopback address. The options are
 * changed in place, because fastify reads the host from them again after `listen`.
 */
function preventSecondServer(server: Server): void {
  const listen = server.listen.bind(server) as (...args: unknown[]) => Server;
  server.listen = (...args: unknown[]) => {
    const [options] = args as [ListenOptions | undefined];
    if (options?.host === 'localhost') options.host = '127.0.0.1';
    return listen(...args);
  };
}
