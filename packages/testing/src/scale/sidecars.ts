import { silentLogger, silentMetrics } from '@lictor/base';
import { systemClock, systemRandom } from '@lictor/base/system';
import { type ControlPlane, createAgentControlPlane, createProxy, type Proxy } from '@lictor/proxy/internal';
import { createClient, type LictorClient } from '@lictor/sdk';

/** A value that a sidecar has read. */
export interface SidecarUpdate {
  readonly sidecar: string;
  readonly what: 'intentions' | 'instances';
  readonly value: readonly unknown[];
}

export interface SidecarPlan {
  /** Address of the agent's HTTP API. */
  readonly agent: string;
  readonly service: string;
  readonly onUpdate: (update: SidecarUpdate) => void;
}

/** A complete built-in proxy without an application. It reports what it reads from its agent. */
export class Sidecar {
  readonly #client: LictorClient;
  readonly #proxy: Proxy;

  constructor({ agent, service, onUpdate }: SidecarPlan) {
    this.#client = createClient({ address: agent });
    this.#proxy = createProxy(
      { source: { kind: 'agent', proxyId: `${service}-sidecar-proxy` }, drainTimeoutMs: 0 },
      {
        controlPlane: overheard(createAgentControlPlane(this.#client), service, onUpdate),
        clock: systemClock,
        random: systemRandom,
        logger: silentLogger,
        metrics: silentMetrics,
      },
    );
  }

  /** Resolves when the proxy has read its certificate, roots, intentions and upstreams. */
  async start(): Promise<void> {
    this.#proxy.start();
    await this.#proxy.ready;
  }

  async stop(): Promise<void> {
    await this.#proxy.stop();
    await this.#client.close();
  }
}

function overheard(plane: ControlPlane, sidecar: string, onUpdate: SidecarPlan['onUpdate']): ControlPlane {
  return {
    ...plane,
    readSnapshots: (request) => {
      const read = plane.readSnapshots?.(request);
      if (read === undefined) throw new Error('the control plane has no snapshots');
      return async (cursor, signal) => {
        const reading = await read(cursor, signal);
        if (reading.value === undefined) return reading;
        const { Inbound, Upstreams } = reading.value;
        onUpdate({ sidecar, what: 'intentions', value: Inbound.Intentions });
        for (const { Endpoints } of Object.values(Upstreams))
          onUpdate({ sidecar, what: 'instances', value: Object.values(Endpoints).flat() });
        return reading;
      };
    },
  };
}
