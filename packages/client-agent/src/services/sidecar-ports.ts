import { allocateSidecarPort } from '@lictor/mesh/internal';
import type { NodeService } from '@lictor/protocol/internal';
import type { LocalStore } from '../local/persistence.ts';

/**
 * Allocates ports to sidecars without a configured one. A sidecar keeps its port after a new registration, a reload and a restart; the port
 * is free again when the sidecar is deregistered.
 */
export class SidecarPorts {
  readonly #store: LocalStore;
  readonly #ports: Map<string, number>;

  constructor(store: LocalStore) {
    this.#store = store;
    this.#ports = new Map(Object.entries(store.loadSidecarPorts()));
  }

  /** Returns the sidecar's port. @throws LictorError `rejected` when the range is turned off or has no free port */
  allocate(sidecarId: string, services: Iterable<NodeService>, range: { readonly min: number; readonly max: number }): number {
    const used = new Map<number, string>();
    let kept = this.#ports.get(sidecarId);
    for (const { ID, Port } of services) {
      if (ID !== sidecarId) used.set(Port, ID);
      // A sidecar that was registered with an explicit port within the range keeps it when it is registered again without one.
      else if (Port >= range.min && Port <= range.max) kept = Port;
    }
    const previous = kept !== undefined && !used.has(kept) ? kept : undefined;
    // Ports of sidecars that are not registered yet during a restart or reload are not free.
    const taken = new Set([...used.keys(), ...[...this.#ports].filter(([id]) => id !== sidecarId).map(([, port]) => port)]);
    const port = allocateSidecarPort(taken, previous, { minPort: range.min, maxPort: range.max });
    if (port !== this.#ports.get(sidecarId)) {
      this.#ports.set(sidecarId, port);
      this.#save();
    }
    return port;
  }

  release(sidecarId: string): void {
    if (this.#ports.delete(sidecarId)) this.#save();
  }

  /** Releases the ports of all other sidecars. */
  retain(sidecarIds: ReadonlySet<string>): void {
    for (const id of this.#ports.keys()) if (!sidecarIds.has(id)) this.release(id);
  }

  #save(): void {
    this.#store.saveSidecarPorts(Object.fromEntries(this.#ports));
  }
}
