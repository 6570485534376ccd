import { isDeepStrictEqual } from 'node:util';
import type { Logger } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import type { RuntimeConfig } from '@lictor/config/internal';
import { createClient, type LictorClient, stringifyJson } from '@lictor/sdk';
import { describeError } from '../../framework/command.ts';
import type { Io } from '../../framework/io.ts';
import { watchChanges } from '../watch-loop.ts';
import { createWatchQuery } from '../watch-plan.ts';
import { ownApi } from './own-api.ts';
import { readWatch } from './watch-definition.ts';
import { nameOf, runHandler } from './watch-handler.ts';

export interface WatchDeps {
  readonly io: Io;
  readonly logger: Logger;
}

type Entry = RuntimeConfig['watches'][number];

interface RunningWatch {
  readonly entry: Entry;
  readonly stopped: AbortController;
}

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
