import type { ServerRpc, Validity } from '@lictor/protocol/internal';
import type { AgentCache } from '../contracts/index.ts';

/** Where the data of an answer comes from. */
export interface ReadSources {
  readonly server: ServerRpc;
  readonly cache: Pick<AgentCache, 'get'>;
}

/** Passes the reads for one answer on, and finds out for how long that answer is valid. */
export class RecordedReads {
  #readCount = 0;
  #validity: Validity | undefined;

  server(server: ServerRpc): ServerRpc {
    return {
      call: async (method, request, options) => {
        this.#readCount++;
        const reply = await server.call(method, request, { ...options, wantsValidity: true });
        if ('validity' in reply) this.#validity = reply.validity;
        return reply;
      },
    };
  }

  cache(cache: ReadSources['cache']): ReadSources['cache'] {
    return {
      get: (...read) => {
        this.#readCount++;
        return cache.get(...read);
      },
    };
  }

  /** Undefined unless the answer comes from exactly one read, which a server in this process has answered. */
  get validity(): Validity | undefined {
    return this.#readCount === 1 ? this.#validity : undefined;
  }
}
