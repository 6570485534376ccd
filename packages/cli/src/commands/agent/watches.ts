import type { IncomingMessage } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import { hideUrlPassword, type Logger } from '@lictor/base';
import { requestOutside, systemClock } from '@lictor/base/system';
import { CheckTls } from '@lictor/client-agent/internal';
import type { RuntimeConfig } from '@lictor/config/internal';
import { createClient, type LictorClient } from '@lictor/sdk';
import { stringifyJson } from '@lictor/sdk/internal';
import { type ChildIo, startChild } from '../../framework/child-process.ts';
import { describeError } from '../../framework/command.ts';
import type { Io } from '../../framework/io.ts';
import { createWatchQuery, watchChanges } from '../watch-plan.ts';
import { ownApi } from './own-api.ts';
import { type HttpHandler, readWatch, type WatchHandler } from './watch-definition.ts';

export interface WatchDeps {
  readonly io: Io;
  readonly logger: Logger;
}

type Entry = RuntimeConfig['watches'][number];

interface RunningWatch {
  readonly entry: Entry;
  readonly stopped: AbortController;
}

export interface Change {
  readonly json: string;
  readonly index: string;
}

/** The number of characters at the end of a program's output that are logged, as in Consul. */
const MAX_OUTPUT_CHARACTERS = 4096;
/** The signals that are passed on to running handlers. SIGHUP is left out, because it only reloads the agent. */
const ENDING_SIGNALS: ReadonlySet<NodeJS.Signals> = new Set(['SIGINT', 'SIGTERM', 'SIGQUIT']);
const machineTls = new CheckTls();

/** Runs the `watches` of the configuration. Each one asks this agent's own HTTP API, and runs its handler after every change. */
export class ConfiguredWatches {
  readonly #deps: WatchDeps;
  #running: readonly RunningWatch[] = [];

  constructor(deps: WatchDeps) {
    this.#deps = deps;
  }

  /** Starts new watches and stops removed ones. Unchanged watches go on. */
  apply(config: RuntimeConfig): void {
    const previous = [...this.#running];
    this.#running = config.watches.map((entry, at) => {
      const known = previous.findIndex((watch) => isDeepStrictEqual(watch.entry, entry));
      return previous.splice(known, known < 0 ? 0 : 1)[0] ?? this.#start(entry, `watches[${at}]`, config);
    });
    for (const { stopped } of previous) stopped.abort(new Error('the watch is not configured any more'));
  }

  stop(): void {
    for (const { stopped } of this.#running) stopped.abort(new Error('watches stopped'));
    this.#running = [];
  }

  #start(entry: Entry, name: string, config: RuntimeConfig): RunningWatch {
    const stopped = new AbortController();
    void this.#run(entry, config, stopped.signal).catch((error: unknown) => {
      if (!stopped.signal.aborted)
        this.#deps.logger.error('Failed to run watch', { watch: name, type: entry['type'], error: describeError(error) });
    });
    return { entry, stopped };
  }

  async #run(entry: Entry, config: RuntimeConfig, signal: AbortSignal): Promise<void> {
    const { io, logger } = this.#deps;
    const { parameters, datacenter, token, consistency, handler } = readWatch(entry);
    const { type } = parameters;
    const ask = createWatchQuery(parameters, () => client);
    const connect = (): LictorClient => createClient({ ...ownApi(config), datacenter, token });
    let client = connect();
    const onError = (error: unknown, retryMs: number): void => {
      logger.error('Watch errored', { type, error: describeError(error), retry: `${retryMs / 1000}s` });
      try {
        // With `verify_incoming` the watch presents the agent's certificate. A new client reads it again, in case it was renewed.
        const renewed = connect();
        void client.close();
        client = renewed;
      } catch (thrown) {
        logger.error('Failed to renew the certificate of a watch. It continues with the old one', { type, error: describeError(thrown) });
      }
    };
    try {
      for await (const { value, meta } of watchChanges(ask, { type, query: { consistency }, signal, clock: systemClock, onError })) {
        const change = { json: stringifyJson(value), index: meta.indexText || '0' };
        await runHandler(handler, change, io, logger, signal).catch((error: unknown) => {
          if (!signal.aborted) logger.error('Failed to run watch handler', { handler: nameOf(handler), error: describeError(error) });
        });
      }
    } finally {
      await client.close();
    }
  }
}

/** Runs a handler for a change, and waits until it is done. @throws Error when it failed */
function runHandler(handler: WatchHandler, change: Change, io: Io, logger: Logger, signal: AbortSignal): Promise<void> {
  return handler.kind === 'http' ? send(handler, change, signal) : runScript(handler, change, io, logger);
}

/** Names a handler for logs, without the password in its URL. */
function nameOf(handler: WatchHandler): string {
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
