import type { IncomingMessage, ServerResponse } from 'node:http';
import type { ApiDeps } from '../deps.ts';
import type { Reply } from '../reply/reply.ts';
import type { Route } from '../routing/route.ts';

/** The rest of the HTTP server, as far as the web UI needs it. */
export interface UiDeps extends Pick<ApiDeps, 'config' | 'clock' | 'logger'> {
  readonly routes: readonly Route[];
  /** Answers a GET of the API for the sender of `message`. Errors are answers, too. */
  read(message: IncomingMessage, url: string, signal: AbortSignal): Promise<Reply>;
  /** The signal aborts when the client disconnects or the agent stops. */
  signalFor(response: ServerResponse): AbortSignal;
}
