import '@lictor/protocol/internal/check-node';
import { Server as HttpServer } from 'node:http';
import { type ListenOptions, type Server, Socket } from 'node:net';
import { Server as TlsServer } from 'node:tls';
import type { FastifyBaseLogger, FastifyInstance, FastifyPluginAsync, FastifyRequest, RawServerBase } from 'fastify';
import type { Logger } from '@lictor/protocol';
import { join, type JoinOptions, Mesh } from './mesh.ts';
import { MeshError } from './mesh-error.ts';
import { callerOf, type MeshCaller } from './server/caller.ts';
import type { MeshServerOptions } from './server/servers.ts';

declare module 'fastify' {
  interface FastifyInstance {
    /** The mesh, for calls to other services. It is closed together with the fastify instance. */
    readonly mesh: Mesh;
  }
  interface FastifyRequest {
    /** The service that has sent the request. @throws MeshError for a request of `inject`, which has no caller */
    readonly caller: MeshCaller;
  }
}

export interface ConnectPluginOptions extends JoinOptions, MeshServerOptions {
  /** The name of the service of which this program is an instance. */
  readonly service: string;
}

/** The plugin that makes `fastify.listen` serve over the mesh only. Its symbols are those that the package fastify-plugin would set. */
export const connect: FastifyPluginAsync<ConnectPluginOptions, RawServerBase> = Object.assign(plugin, {
  [Symbol.for('skip-override')]: true,
  [Symbol.for('plugin-meta')]: { name: '@lictor/sdk/connect', fastify: '5.x' },
});

async function plugin(fastify: FastifyInstance<RawServerBase>, options: ConnectPluginOptions): Promise<void> {
  const server: Server = fastify.server;
  if (server instanceof TlsServer) throw new MeshError('unsupported', "remove fastify's option `https`: the mesh brings its own TLS");
  // By default fastify has a logger without a level, which discards everything.
  const mesh = await join(options.service, fastify.log.level ? { logger: adaptLogger(fastify.log), ...options } : options);
  fastify.addHook('onClose', () => mesh.close());
  fastify.decorate('mesh', mesh);
  fastify.decorateRequest('caller', {
    getter(this: Pick<FastifyRequest, 'raw'>) {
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

function adaptLogger(log: FastifyBaseLogger): Logger {
  return {
    trace: (message, fields) => log.trace({ ...fields }, message),
    debug: (message, fields) => log.debug({ ...fields }, message),
    info: (message, fields) => log.info({ ...fields }, message),
    warn: (message, fields) => log.warn({ ...fields }, message),
    error: (message, fields) => log.error({ ...fields }, message),
    named: (module) => adaptLogger(log.child({ module })),
    with: (fields) => adaptLogger(log.child(fields)),
  };
}
