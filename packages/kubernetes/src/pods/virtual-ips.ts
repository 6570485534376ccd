import { isIPv4 } from 'node:net';
import { WorkQueue } from '../api/work-queue.ts';
import type { ControllerContext } from '../common/context.ts';
import { repeatRounds, spreadOverRound } from '../common/rounds.ts';
import { SetIndex } from '../common/set-index.ts';
import { Records } from '../identity/records.ts';
import type { VirtualIp } from './pod-plan.ts';

/** The servers keep this many manual virtual IPs for a service, all of IPv4. */
const MAX_MANUAL_IPS = 8;

/** Which service of the mesh each ClusterIP leads to, by the word of the pods behind it. */
export class AddressBook {
  readonly #offers = new Map<string, Map<string, { readonly isNamesake: boolean; pods: number }>>();
  readonly #addressesByName = new SetIndex<string>();

  names(): Iterable<string> {
    return this.#addressesByName.keys();
  }

  /** Replaces the addresses of one pod, and returns the names whose addresses may have changed by that. */
  replace(current: readonly VirtualIp[], previous: readonly VirtualIp[]): string[] {
    return [...current.flatMap((offer) => this.#count(offer, 1)), ...previous.flatMap((offer) => this.#count(offer, -1))];
  }

  addressesOf(name: string): string[] {
    return [...this.#addressesByName.get(name)].filter((address) => this.#ownerOf(address) === name).sort();
  }

  /** An address leads to one service. When its Service selects the pods of several, the one with the Service's name comes first. */
  #ownerOf(address: string): string | undefined {
    const offers = [...(this.#offers.get(address) ?? [])];
    return offers.find(([, { isNamesake }]) => isNamesake)?.[0] ?? offers.map(([name]) => name).sort()[0];
  }

  #count({ name, address, isNamesake }: VirtualIp, step: 1 | -1): string[] {
    const offers = this.#offers.get(address) ?? new Map<string, { readonly isNamesake: boolean; pods: number }>();
    const offer = offers.get(name) ?? { isNamesake, pods: 0 };
    this.#offers.set(address, offers.set(name, offer));
    offer.pods += step;
    if (offer.pods > Math.max(step, 0)) return [];
    const affected = [...offers.keys()];
    this.#addressesByName[step === 1 ? 'add' : 'delete'](name, address);
    if (step === -1) offers.delete(name);
    if (offers.size === 0) this.#offers.delete(address);
    return affected;
  }
}

/** Keeps the ClusterIPs of each service among its manual virtual IPs. It records which those are, and leaves the others as they are. */
export class VirtualIps {
  readonly #book = new AddressBook();
  readonly #assigned: Records;
  readonly #queue: WorkQueue;
  readonly #context: ControllerContext;
  #isStarted = false;

  constructor(clusterId: string, context: ControllerContext) {
    this.#assigned = new Records('virtual-ips', clusterId, context);
    this.#queue = new WorkQueue((name) => this.#reconcile(name), context);
    this.#context = context;
  }

  /** Begins to write. From now on the addresses that no pod has named are removed, so all pods must be known. */
  start(): void {
    void repeatRounds((isFirst) => this.#compareAll(isFirst), 'cannot read the virtual IPs', this.#context);
  }

  replace(current: readonly VirtualIp[], previous: readonly VirtualIp[]): void {
    for (const name of this.#book.replace(current, previous)) this.touch(name);
  }

  /** The servers forget the addresses of a service with its last instance, so each new instance is a reason to look. */
  touch(name: string): void {
    if (this.#isStarted) this.#queue.add(name);
  }

  async #compareAll(isFirst: boolean): Promise<void> {
    await this.#assigned.refresh();
    this.#isStarted = true;
    const names = new Set([...this.#book.names(), ...this.#assigned.names()]);
    if (isFirst) for (const name of names) this.touch(name);
    else await spreadOverRound(names, (name) => this.touch(name), this.#context);
  }

  async #reconcile(name: string): Promise<void> {
    const { servers, signal } = this.#context;
    const { AutoVirtualIPs, ManualVirtualIPs } = (await servers.config.discoveryChain(name, { signal })).value;
    const stored = ManualVirtualIPs ?? [];
    // A service can have manual addresses only while it has an automatic one.
    const wanted = AutoVirtualIPs?.length ? this.#book.addressesOf(name).filter((address) => isIPv4(address)) : [];
    const ours = [...this.#assigned.get(name).split(' '), ...wanted];
    const next = [...stored.filter((address) => !ours.includes(address)), ...wanted].slice(0, MAX_MANUAL_IPS).sort();
    if (next.join() !== stored.join()) {
      await servers.http.write('PUT', '/v1/internal/service-virtual-ip', { Service: name, ManualVIPs: next }, { signal });
    }
    await this.#assigned.set(name, wanted.join(' '));
  }
}
