import { readFile } from 'node:fs/promises';
import { type RequestListener, STATUS_CODES } from 'node:http';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import helmet from '@fastify/helmet';
import fastifyStatic from '@fastify/static';
import { LICTOR_VERSION, LictorError, type UiSettings } from '@lictor/protocol/internal';
import Fastify, { type FastifyError, type FastifyInstance, type FastifyReply, type FastifyRequest } from 'fastify';
import { createOpenApiDocument } from '../openapi/document.ts';
import * as openApi from '../openapi/operation.ts';
import type { UiDeps } from './deps.ts';
import { MAX_WATCHED_PATHS, serveEvents } from './events.ts';

const NOT_BUILT = 'The web UI has not been built. Run `npm run build` in the repository';
const NO_PAGE = 'The directory ui_config.dir has no readable index.html';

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

/** The UI's own endpoints, by their paths below its content path. */
const OPERATIONS: Readonly<Record<string, openApi.Operation>> = {
  'api/settings': { id: 'getSettings', summary: 'Show what the web UI needs to know before a login', answer: openApi.named('UiSettings') },
  'api/events': {
    id: 'watchPaths',
    summary: 'Stream the answers of reads, at once and whenever they change',
    parameters: [
      openApi.required('watch', 'Paths of the API with their queries.', {
        ...openApi.listOf(openApi.text),
        minItems: 1,
        maxItems: MAX_WATCHED_PATHS,
      }),
    ],
    answer: openApi.named('UiEvent'),
    streamType: 'text/event-stream',
  },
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
  const { contentPath } = deps.config().ui;
  const own = Object.entries(OPERATIONS).map(([path, each]) => ({ method: 'GET', path: contentPath + path, openApi: each }) as const);
  api.get('/openapi.json', () => createOpenApiDocument([...own, ...deps.routes]));
  serveEvents(api, deps);
  api.get('/*', (_request, reply) => reply.code(404).send('Not Found'));
}

/** Serves the files of the UI, and its page for every other path, because the page has a router of its own. */
async function serveSite(app: FastifyInstance, contentPath: string, dir: string): Promise<void> {
  const isBuiltIn = dir === '';
  const root = isBuiltIn ? builtInSite() : resolve(dir);
  const assetsPath = `${contentPath}assets/`;

  const sendPage = async ({ method, url }: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> => {
    if (url.startsWith(assetsPath) || (method !== 'GET' && method !== 'HEAD')) return reply.code(404).send('Not Found');
    const page = await readFile(join(root, 'index.html'), 'utf8').catch(() => undefined);
    if (page === undefined) return reply.code(503).send(isBuiltIn ? NOT_BUILT : NO_PAGE);
    return reply
      .type('text/html; charset=utf-8')
      .header('Cache-Control', 'no-cache')
      .send(page.replace('<base href="/ui/"', `<base href="${contentPath}"`));
  };
  app.get(contentPath, sendPage).get(`${contentPath}index.html`, sendPage).setNotFoundHandler(sendPage);

  await app.register(fastifyStatic, {
    preCompressed: true,
    index: false,
    dotfiles: 'ignore',
    // The names of the built-in assets contain their hash.
    ...(isBuiltIn ? { root: join(root, 'assets'), prefix: assetsPath, immutable: true, maxAge: '1y' } : { root, prefix: contentPath }),
  });
}

/** scripts/bundle.mjs replaces the specifier with the path of its copy. */
function builtInSite(): string {
  return dirname(fileURLToPath(import.meta.resolve('@lictor/ui/site/index.html')));
}
