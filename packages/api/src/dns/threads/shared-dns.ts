import type { MessagePort } from 'node:worker_threads';
import type { ThreadWork } from '@lictor/base/system';
import type { ListenerThreads } from '../../threads/listener-threads.ts';
import type { MainCache } from '../../threads/main-cache.ts';
import { cacheScopeOf, type DnsDeps, type DnsHandler, fitOptions, handleMessage, metricOf } from '../handler.ts';
import { DnsRecordCache, type CachedRecords, sizeOf } from '../record-cache.ts';
import { DnsListener } from '../listener.ts';
import type { DnsCopy, DnsSetup, FromDnsThread, ToDnsThread } from './messages.ts';

/** Only Linux spreads the clients of one address over its sockets. */
const CAN_SHARE_PORTS = process.platform === 'linux';

/** The DNS listeners of an agent, with their cached records. Worker threads, if there are any, take a share of the questions over UDP. */
export class SharedDns {
  readonly #deps: DnsDeps;
  readonly #threads: ListenerThreads | undefined;
  readonly #cache = new DnsRecordCache();

  constructor(deps: DnsDeps, threads: ListenerThreads | undefined) {
    this.#deps = deps;
    this.#threads = CAN_SHARE_PORTS ? threads : undefined;
  }

  /** Opens the sockets of one address. @throws the error of listen(2) or bind(2) */
  async listen(address: { readonly host: string; readonly port: number }): Promise<DnsListener> {
    const deps = this.#deps;
    const countCacheHit = (): void => this.#threads?.countCacheHits(1);
    const handler: DnsHandler = (message, transport, peer = '') =>
      handleMessage(deps, { message, transport, peer, onCacheHit: transport === 'udp' ? countCacheHit : undefined }, this.#cache);
    const listener = new DnsListener({ ...address, isShared: this.#threads !== undefined }, { ...deps, handler });
    await listener.start();
    const setup: DnsSetup = { kind: 'dns', host: address.host, port: listener.port };
    this.#threads?.share(setup, this.#mainCache(), (port) => this.#open(port, listener));
    return listener;
  }

  #open(port: MessagePort, listener: DnsListener): ThreadWork {
    const closed = Promise.withResolvers<void>();
    port.on('message', (message: FromDnsThread) => {
      if (message.kind === 'closed') closed.resolve();
      if (message.kind === 'failed') this.#deps.logger.error('dns: udp socket error', { error: message.reason });
      if (message.kind !== 'missed') return;
      for (const datagram of message.datagrams) listener.answerDatagram(Buffer.from(datagram.message, 'latin1'), datagram);
    });
    return {
      drain: () => {
        port.postMessage({ kind: 'close' } satisfies ToDnsThread);
        return closed.promise;
      },
      onEnd: closed.resolve,
    };
  }

  #mainCache(): MainCache<CachedRecords, DnsCopy> {
    const deps = this.#deps;
    return {
      find: (key, requests) => this.#cache.find(key, cacheScopeOf(deps), { workerRequests: requests }),
      copyOf: ({ request, resolution }) => ({
        copy: { request, resolution, options: fitOptions(deps.config(), 'udp', true), metric: metricOf(request) },
        sizeBytes: sizeOf(resolution),
      }),
      onServed: (metric, count, meanMs) => {
        for (let left = count; left > 0; left--) deps.metrics.addSample(metric, meanMs);
      },
    };
  }
}
