import { join } from 'node:path';
import { systemClock, systemRandom } from '@lictor/base/system';
import { MemoryLogger } from '@lictor/base/testing';
import { connectToKubernetes } from '@lictor/kubernetes';
import { contextUntil, type ControllerContext, EVENTS, type KubeApi, NAMESPACES, settingsWith } from '@lictor/kubernetes/internal/testing';
import { type LocalCluster, startCluster } from '@lictor/testing/cluster';
import { afterAll, beforeAll, onTestFinished } from 'vitest';
import { ControlPlane } from '../../support/control-plane.ts';

export { hasKubernetes } from '../../support/control-plane.ts';

/** A controller's context in the test's process. It ends with the test, or earlier by `stop`. */
export interface TestContext extends ControllerContext {
  readonly log: MemoryLogger;
  stop(): void;
}

/** A real API server without nodes and controllers, and a Lictor server with default deny, for all tests of a file. */
export class Rig {
  readonly plane = new ControlPlane();
  /** The API as the cluster's administrator. */
  kube!: KubeApi;
  cluster!: LocalCluster;
  #namespaces = 0;

  /** Call this in `describe`, so that the servers start before its tests and stop after them. */
  constructor() {
    beforeAll(async () => {
      [this.cluster] = await Promise.all([startCluster({ acl: true, clients: 0 }), this.plane.start()]);
      this.kube = connectToKubernetes(this.kubeconfig, {});
      await this.kube.create(NAMESPACES, { metadata: { name: 'lictor' } });
    }, 300_000);
    afterAll(async () => {
      this.kube?.close();
      await Promise.all([this.cluster?.stop(), this.plane.stop()]);
    });
  }

  get kubeconfig(): string {
    return join(this.plane.folder, 'admin.conf');
  }

  /** Returns a context with the chart's defaults and the given values. */
  context(values: object = {}, deps: Partial<ControllerContext> = {}): TestContext {
    const stopped = new AbortController();
    const stop = (): void => stopped.abort();
    onTestFinished(stop);
    const log = new MemoryLogger();
    const ports = { kube: this.kube, servers: this.cluster.agent.client, serverCaPem: '', clock: systemClock, random: systemRandom };
    return { ...contextUntil(stopped.signal, { ...ports, logger: log, settings: settingsWith(values), ...deps }), log, stop };
  }

  /** Creates a namespace that no other test uses. */
  async namespace(prefix = 'test'): Promise<string> {
    const name = `${prefix}-${++this.#namespaces}`;
    await this.kube.create(NAMESPACES, { metadata: { name } });
    return name;
  }

  /** Returns the events of an object as `REASON: MESSAGE`. */
  async eventsOf(namespace: string, name: string): Promise<string[]> {
    const { items } = await this.kube.list(EVENTS, { namespace, fieldSelector: `involvedObject.name=${name}` });
    return items.map(({ reason, message }) => `${reason}: ${message}`);
  }
}
