import { type RequestListener, STATUS_CODES } from 'node:http';
import helmet from '@fastify/helmet';
import { LICTOR_VERSION, LictorError, type UiSettings } from '@lictor/protocol/internal';
import Fastify, { type FastifyError, type FastifyInstance } from 'fastify';
import type { UiDeps } from './deps.ts';
import { serveEvents } from './events.ts';
import { createOpenApiDocument } from './openapi/document.ts';
import { serveSite } from './site.ts';

const SELF = "'self'";
const NONE = "'none'";
/** The page holds a token and shows text from other users, so it may run only its own files and connect only to its agent. */
const CONTENT_POLICY = {
  'default-src': NONE,
  'script-src': SELF,
  'style-src': SELF,
  'img-src': SELF,
  'font-src': SELF,
  'connect-src': SELF,
  'base-uri': SELF,
  'form-action': NONE,
  'frame-ancestors': SELF,
  'require-trusted-types-for': "'script'",
};

/** Creates the fastify instance for the paths below `ui_config.content_path`. It never listens, so it has nothing to close. */
export async function createUiApp(deps: UiDeps): Promise<RequestListener> {
  const { contentPath, dir } = deps.config().ui;
  const app = Fastify({ schemaController: { compilersFactory: { buildValidator: refuseSchemas, buildSerializer: refuseSchemas } } });
  app.removeAllContentTypeParsers();
  app.setErrorHandler((error: FastifyError | LictorError, _request, reply) => {
    if (error instanceof LictorError) return reply.code(error.httpStatus).send(error.message);
    const { statusCode = 500 } = error;
    if (statusCode >= 500) deps.logger.error('Request for the web UI failed', { error });
    // The error's message is not sent, because it may name a file on this machine.
    return reply.code(statusCode).send(STATUS_CODES[statusCode]);
  });
  await app.register(helmet, {
    // Only the operator knows what the pages of `ui_config.dir` need.
    contentSecurityPolicy: dir === '' && { useDefaults: false, directives: CONTENT_POLICY },
    // Agents often serve plain HTTP, for which browsers ignore these headers or report them as errors.
    strictTransportSecurity: false,
    crossOriginOpenerPolicy: false,
    originAgentCluster: false,
  });
  await app.register(async (api) => serveApi(api, deps), { prefix: `${contentPath}api` });
  await serveSite(app, contentPath, dir);
  await app.ready();
  return (message, response) => app.routing(message, response);
}

/**
 * Replaces fastify's schema compilers, which the bundle leaves out. They are a large part of fastify, and loading them blocks the event
 * loop.
 */
function refuseSchemas(): never {
  throw new Error('the routes of the web UI cannot have schemas');
}

function serveApi(api: FastifyInstance, deps: UiDeps): void {
  api.addHook('onRequest', async (_request, reply) => void reply.header('Cache-Control', 'no-store'));
  api.get('/settings', (): UiSettings => {
    const { datacenter, aclEnabled, ui } = deps.config();
    return { Datacenter: datacenter, ACLsEnabled: aclEnabled, DashboardURLTemplates: ui.dashboardUrlTemplates, Version: LICTOR_VERSION };
  });
  api.get('/openapi.json', () => createOpenApiDocument(deps.config().ui.contentPath));
  serveEvents(api, deps);
  api.get('/*', (_request, reply) => reply.code(404).send('Not Found'));
}
