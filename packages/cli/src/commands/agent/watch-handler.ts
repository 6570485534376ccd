import type { IncomingMessage } from 'node:http';
import { hideUrlPassword, type Logger } from '@lictor/base';
import { requestOutside } from '@lictor/base/system';
import { CheckTls } from '@lictor/client-agent/internal';
import { type ChildIo, startChild } from '../../framework/child-process.ts';
import type { Io } from '../../framework/io.ts';
import type { HttpHandler, WatchHandler } from './watch-definition.ts';

export interface Change {
  readonly json: string;
  readonly index: string;
}

/** The number of characters at the end of a program's output that are logged, as in Consul. */
const MAX_OUTPUT_CHARACTERS = 4096;
/** The signals that are passed on to running handlers. SIGHUP is left out, because it only reloads the agent. */
const ENDING_SIGNALS: ReadonlySet<NodeJS.Signals> = new Set(['SIGINT', 'SIGTERM', 'SIGQUIT']);
const machineTls = new CheckTls();

/** Runs a handler for a change, and waits until it is done. @throws Error when it failed */
export function runHandler(handler: WatchHandler, change: Change, io: Io, logger: Logger, signal: AbortSignal): Promise<void> {
  return handler.kind === 'http' ? send(handler, change, signal) : runScript(handler, change, io, logger);
}

/** Names a handler for logs, without the password in its URL. */
export function nameOf(handler: WatchHandler): string {
  return handler.kind === 'http' ? hideUrlPassword(handler.url) : handler.words.join(' ');
}

async function runScript(handler: Extract<WatchHandler, { kind: 'script' }>, change: Change, io: Io, logger: Logger): Promise<void> {
  let output = '';
  const append = (chunk: string | Uint8Array): void => {
    output = (output + (typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString('utf8'))).slice(-MAX_OUTPUT_CHARACTERS);
  };
  const own: ChildIo = {
    env: io.env,
    cwd: io.cwd,
    stdout: { write: append },
    stderr: { write: append },
    inheritsProcess: false,
    onSignal: (listener) => io.onSignal((signal) => void (ENDING_SIGNALS.has(signal) && listener(signal))),
  };
  const env = { CONSUL_INDEX: change.index };
  const child = await startChild(handler.words, own, { shell: handler.shell, env, input: `${change.json}\n` });
  const failure = await child.ended;
  logger.debug('watch handler output', { handler: nameOf(handler), output });
  if (failure !== undefined) throw new Error(failure);
}

/**
 * Sends a change to an HTTP endpoint. Redirects are not followed, because the headers may be credentials and a POST would become a GET.
 */
async function send(handler: HttpHandler, change: Change, signal: AbortSignal): Promise<void> {
  const url = new URL(handler.url);
  const deadline = AbortSignal.timeout(handler.timeoutMs);
  const headers = {
    'content-type': 'application/json',
    'x-consul-index': change.index,
    'content-length': Buffer.byteLength(change.json),
    ...Object.fromEntries(Object.entries(handler.headers).map(([name, values]) => [name, [...values]])),
  };
  const tls = url.protocol === 'https:' ? await machineTls.optionsFor(url.hostname, handler.isVerified) : {};
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request = requestOutside(url, { method: handler.method, headers, signal: AbortSignal.any([signal, deadline]), ...tls });
      request.once('response', resolve);
      request.on('error', reject);
      request.end(change.json);
    });
    response.destroy();
    const status = response.statusCode ?? 0;
    if (status < 200 || status > 299) throw new Error(`watch handler answered ${status}`);
  } catch (error) {
    throw deadline.aborted ? new Error(`watch handler did not answer within ${handler.timeoutMs / 1000}s`, { cause: error }) : error;
  }
}
