import type { Socket } from 'node:net';
import { silentMetrics } from '@lictor/base';
import { freePort, systemClock, systemRandom } from '@lictor/base/system';
import { MemoryLogger } from '@lictor/base/testing';
import type { ProxySnapshot, TrafficReport } from '@lictor/protocol/internal';
import { ApiError } from '@lictor/sdk';
import { until } from '@lictor/test-kit';
import { onTestFinished } from 'vitest';
import type { ProxyConfig } from '../config/types.ts';
import type { AccessRecord } from '../observe/access-log.ts';
import { prometheusText } from '../observe/admin-endpoint.ts';
import type { ObservedService } from '../observe/status.ts';
import { createHostedProxy, type HostedProxy } from '../proxy.ts';
import type { ProxyThreads } from '../threads/proxy-threads.ts';
import { type ApiPlan, apiUpstreamOf, Callee, dialForTest } from './callee.ts';
import { Watched } from './fake-control-plane.ts';
import { publicListener, upstreamTo } from './harness.ts';
import { logged } from './logs.ts';
import { rawClient } from './raw-client.ts';

/**
 * The sidecar of `web` with worker threads, whose snapshots the test controls. Its upstream `api` is a `Callee`, whose application is its
 * own too. It ends with the test.
 */
export class ThreadedSidecar {
  readonly log = new MemoryLogger('proxy');
  readonly accessRecords: AccessRecord[] = [];
  readonly traffic: TrafficReport[] = [];
  readonly callee: Callee;
  readonly proxy: HostedProxy;
  readonly #snapshots = new Watched<ProxySnapshot>();
  #isRefused = false;

  /** @param maxConnections The limit of both listeners */
  static async start(threads: ProxyThreads, plan: ApiPlan = {}, maxConnections = 1000): Promise<ThreadedSidecar> {
    const callee = await Callee.start({ Protocol: plan.protocol ?? 'http' });
    const applicationPort = await callee.harness.application((socket) => void callee.onConnection(socket));
    const sidecar = new ThreadedSidecar(threads, callee, {
      service: 'web',
      publicListener: { ...publicListener(applicationPort), maxConnections },
      upstreams: [{ ...upstreamTo('api', await freePort()), maxConnections }],
    });
    onTestFinished(async () => void (await Promise.all([sidecar.proxy.stop(), sidecar.proxy.stop()])));
    const Leaf = await callee.harness.authority.issue({ service: 'web' });
    const Upstreams = { 'service//api': apiUpstreamOf(plan, callee) };
    sidecar.#snapshots.set({ ...(callee.runtime.context.snapshot as ProxySnapshot), Service: 'web', Leaf, Upstreams });
    sidecar.proxy.start();
    await sidecar.proxy.ready;
    return sidecar;
  }

  private constructor(threads: ProxyThreads, callee: Callee, config: ProxyConfig) {
    this.callee = callee;
    const read = this.#snapshots.reader(() => this.#isRefused);
    this.proxy = createHostedProxy(
      { source: { kind: 'static', config } },
      {
        controlPlane: {
          ...callee.harness.mesh.controlPlane(),
          readSnapshots: () => (cursor, signal) => read(cursor, signal).catch(() => Promise.reject(new ApiError(403, 'ACL not found'))),
          reportTraffic: async (report) => {
            this.traffic.push(report);
            return 'taken';
          },
        },
        clock: systemClock,
        random: systemRandom,
        logger: this.log,
        metrics: silentMetrics,
        accessLog: (record) => void this.accessRecords.push(record),
        threads,
      },
    );
  }

  get observed(): ObservedService {
    return this.proxy.observed as ObservedService;
  }

  async untilWorkerServes(): Promise<this> {
    await logged(this.log, 'a worker thread serves');
    return this;
  }

  /** Changes the snapshot, and resolves when all threads have it. */
  async set(inbound: Partial<ProxySnapshot['Inbound']>, others: Partial<ProxySnapshot> = {}): Promise<void> {
    const before = this.#snapshots.value as ProxySnapshot;
    this.#snapshots.set({ ...before, ...others, Inbound: { ...before.Inbound, ...inbound } });
    await until(() => this.#snapshots.isSettled, 'the snapshot is applied');
    await this.observed.telemetry.measure();
  }

  refuseToken(): void {
    this.#isRefused = true;
    this.#snapshots.wake();
  }

  /** Connects to the upstream listener. While all connections stay open, the worker gets the first and every second one after it. */
  dial(): Promise<Socket> {
    return dialForTest(this.proxy.upstreamPorts.get('api') ?? 0);
  }

  /** Connects to the public listener as `shop`. The threads take turns as for `dial`. */
  async call(): Promise<Socket> {
    const socket = await rawClient(this.proxy.publicPort ?? 0, await this.callee.harness.authority.issue({ service: 'shop' }));
    onTestFinished(() => void socket.destroy());
    return socket.on('error', () => undefined);
  }

  /** Returns the values of a metric's series, as a scrape shows them. */
  async scrape(name: string): Promise<number[]> {
    const { telemetry } = this.observed;
    await telemetry.measure();
    let text = '';
    for await (const part of prometheusText(telemetry.metrics(), systemClock)) text += part;
    return [...text.matchAll(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)$`, 'gm'))].map(([, value]) => Number(value));
  }
}
