import { SetIndex } from '../common/set-index.ts';

/** A ClusterIP that leads to a service of the mesh, according to one pod or resource. */
export interface VirtualIp {
  readonly name: string;
  readonly address: string;
  /** Whether the service is named after the Service that has the address. */
  readonly isNamesake: boolean;
}

interface Offer {
  readonly isNamesake: boolean;
  count: number;
}

/** Which service of the mesh each ClusterIP leads to. */
export class VirtualIpIndex {
  readonly #offers = new Map<string, Map<string, Offer>>();
  readonly #addressesByName = new SetIndex<string>();

  names(): Iterable<string> {
    return this.#addressesByName.keys();
  }

  /** Replaces the addresses of one pod or resource, and returns the names whose addresses may have changed by that. */
  replace(current: readonly VirtualIp[], previous: readonly VirtualIp[]): string[] {
    return [...current.flatMap((offer) => this.#count(offer, 1)), ...previous.flatMap((offer) => this.#count(offer, -1))];
  }

  addressesOf(name: string): string[] {
    return [...this.#addressesByName.get(name)].filter((address) => this.#ownerOf(address) === name).sort();
  }

  /** An address leads to one service. Among several, the one with the Service's name comes first. */
  #ownerOf(address: string): string | undefined {
    const offers = [...(this.#offers.get(address) ?? [])];
    return offers.find(([, { isNamesake }]) => isNamesake)?.[0] ?? offers.map(([name]) => name).sort()[0];
  }

  #count({ name, address, isNamesake }: VirtualIp, step: 1 | -1): string[] {
    const offers = this.#offers.get(address) ?? new Map<string, Offer>();
    const offer = offers.get(name) ?? { isNamesake, count: 0 };
    this.#offers.set(address, offers.set(name, offer));
    offer.count += step;
    if (offer.count > Math.max(step, 0)) return [];
    const affected = [...offers.keys()];
    this.#addressesByName[step === 1 ? 'add' : 'delete'](name, address);
    if (step === -1) offers.delete(name);
    if (offers.size === 0) this.#offers.delete(address);
    return affected;
  }
}
