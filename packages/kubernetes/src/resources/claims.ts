import type { Informer } from '../api/informer.ts';
import { keyOf } from '../api/resources.ts';
import type { Resource, ResourceKind } from './kinds.ts';

export interface Claimant {
  readonly kind: ResourceKind;
  readonly resource: Resource;
}

/** The resources that stand for one entry or peering. There are several when the webhook has not seen one of them in time. */
export interface Claimants {
  /** The oldest of those that are not being deleted. It alone has an effect. */
  readonly holder: Claimant | undefined;
  readonly duplicates: readonly Claimant[];
  readonly terminating: readonly Claimant[];
}

/** Groups resources by the name of what they stand for at the servers. */
export class Claims {
  readonly #byName = new Map<string, Map<string, Claimant>>();

  /** Adds the resources of an informer, and calls `onChange` with each name whose claimants are new or have changed. */
  follow(
    kind: ResourceKind,
    informer: Pick<Informer<Resource>, 'onChange'>,
    nameOf: (resource: Resource) => string,
    onChange: (name: string) => void,
  ): void {
    informer.onChange((current, previous, key) => {
      const id = `${kind.kind}/${key}`;
      if (previous !== undefined) {
        const name = nameOf(previous);
        const claims = this.#byName.get(name);
        claims?.delete(id);
        if (claims?.size === 0) this.#byName.delete(name);
        onChange(name);
      }
      if (current === undefined) return;
      const name = nameOf(current);
      this.#byName.set(name, (this.#byName.get(name) ?? new Map<string, Claimant>()).set(id, { kind, resource: current }));
      onChange(name);
    });
  }

  of(name: string): Claimants {
    const claims = [...(this.#byName.get(name)?.values() ?? [])].toSorted((a, b) => (rankOf(a) < rankOf(b) ? -1 : 1));
    const isTerminating = ({ resource }: Claimant): boolean => resource.metadata.deletionTimestamp !== undefined;
    const [holder, ...duplicates] = claims.filter((claim) => !isTerminating(claim));
    return { holder, duplicates, terminating: claims.filter(isTerminating) };
  }
}

export function describeConflict(kind: string, { metadata }: Resource): string {
  return `the ${kind} ${keyOf(metadata)} already has this name in the mesh`;
}

function rankOf({ kind, resource: { metadata } }: Claimant): string {
  return `${metadata.creationTimestamp} ${keyOf(metadata)} ${kind.kind}`;
}
