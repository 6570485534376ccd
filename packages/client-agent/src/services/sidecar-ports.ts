import { isDeepStrictEqual } from 'node:util';
import { allocateSidecarPort } from '@lictor/mesh/internal';
import type { NodeService } from '@lictor/protocol/internal';
import type { LocalStore } from '../local/persistence.ts';

/** Allocations that take effect together, or not at all. */
export interface PortPlan {
  /** Returns the sidecar's port. @throws LictorError `rejected` when the range is turned off or has no free port */
  readonly allocate: (sidecarId: string) => number;
  readonly commit: () => void;
}

/**
 * Allocates ports to sidecars without a configured one. A sidecar keeps its port after a new registration, a reload and a restart; the port
 * is free again when the sidecar is deregistered.
 */
export class SidecarPorts {
  readonly #store: LocalStore;
  #ports: Map<string, number>;

  constructor(store: LocalStore) {
    this.#store = store;
    this.#ports = new Map(Object.entries(store.loadSidecarPorts()));
  }

  /** @param services the services that remain, by ID. The ports of all other sidecars are free */
  plan(services: ReadonlyMap<string, Pick<NodeService, 'Port'>>, range: { readonly min: number; readonly max: number }): PortPlan {
    const ports = new Map([...this.#ports].filter(([id]) => services.has(id)));
    const allocate = (sidecarId: string): number => {
      const used = new Set<number>();
      let kept = ports.get(sidecarId);
      for (const [id, { Port }] of services) {
        if (id !== sidecarId) used.add(Port);
        // A sidecar that was registered with an explicit port within the range keeps it when it is registered again without one.
        else if (Port >= range.min && Port <= range.max) kept = Port;
      }
      const previous = kept !== undefined && !used.has(kept) ? kept : undefined;
      ports.delete(sidecarId);
      const port = allocateSidecarPort([...used, ...ports.values()], previous, { minPort: range.min, maxPort: range.max });
      ports.set(sidecarId, port);
      return port;
    };
    const commit = (): void => {
      if (isDeepStrictEqual(ports, this.#ports)) return;
      this.#ports = ports;
      this.#save();
    };
    return { allocate, commit };
  }

  release(sidecarId: string): void {
    if (this.#ports.delete(sidecarId)) this.#save();
  }

  #save(): void {
    this.#store.saveSidecarPorts(Object.fromEntries(this.#ports));
  }
}
