import { readFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import fastifyStatic from '@fastify/static';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';

const NOT_BUILT = 'The web UI has not been built. Run `npm run build` in the repository';
const NO_PAGE = 'The directory ui_config.dir has no readable index.html';

/** Serves the files of the UI, and its page for every other path, because the page has a router of its own. */
export async function serveSite(app: FastifyInstance, contentPath: string, dir: string): Promise<void> {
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
