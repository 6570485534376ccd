import type { RequestListener } from 'node:http';
import type { UiDeps } from './deps.ts';

/** Serves the paths of the web UI. The first request loads fastify, which most agents never need. */
export function createUiHandler(deps: UiDeps): RequestListener {
  let loading: Promise<RequestListener> | undefined;
  return (message, response) => {
    loading ??= import('./app.ts').then(({ createUiApp }) => createUiApp(deps));
    loading
      .then((route) => route(message, response))
      .catch((error: unknown) => {
        loading = undefined;
        deps.logger.error('The web UI could not be loaded', { error });
        if (!response.headersSent) response.writeHead(500, { 'Content-Type': 'text/plain; charset=utf-8' });
        response.end("The web UI could not be loaded. The agent's log has the reason");
      });
  };
}
