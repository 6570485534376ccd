import { LictorError } from '@lictor/protocol/internal';
import type { FastifyInstance } from 'fastify';
import { badRequest } from '../errors.ts';
import { acceptsGzip } from '../reply/encode-reply.ts';
import type { UiDeps } from './deps.ts';
import { EventStream } from './event-stream.ts';
import { watchPath } from './watch-path.ts';

export const MAX_WATCHED_PATHS = 32;
/** More than the 200 connections that one address may have by default, so that one client cannot take all streams. */
const MAX_STREAMS = 512;

/** GET api/events?watch=PATH&watch=PATH. One stream carries all reads of a page, because browsers open only six connections to a host. */
export function serveEvents(api: FastifyInstance, deps: UiDeps): void {
  let streams = 0;
  api.get<{ Querystring: { watch?: string | string[] } }>('/events', { exposeHeadRoute: false }, (request, reply) => {
    const paths = new Set([request.query.watch ?? []].flat());
    if (paths.size === 0 || paths.size > MAX_WATCHED_PATHS) throw badRequest(`Expected 1 to ${MAX_WATCHED_PATHS} watch parameters`);
    if (streams >= MAX_STREAMS) throw new LictorError('rate-limited', `This agent serves ${MAX_STREAMS} event streams already`);
    // The client may have left while fastify was loaded.
    if (request.socket.destroyed) return reply.hijack();
    streams++;
    reply.raw.once('close', () => streams--);

    const isCompressed = acceptsGzip(request.headers['accept-encoding']);
    const signal = deps.signalFor(reply.raw);
    const stream = new EventStream(isCompressed, deps.clock, signal);
    const read = (url: string) => deps.read(request.raw, url, signal);
    for (const path of paths) {
      watchPath(path, { read, stream, clock: deps.clock, signal }).catch((error: unknown) => {
        if (signal.aborted) return;
        deps.logger.error('Event stream failed', { error });
        reply.raw.destroy();
      });
    }
    // The second header keeps nginx from holding events back.
    const headers = { 'Content-Type': 'text/event-stream', 'X-Accel-Buffering': 'no', ...(isCompressed && { 'Content-Encoding': 'gzip' }) };
    return reply.headers(headers).send(stream.output);
  });
}
