import { isIPv4 } from 'node:net';
import { WorkQueue } from '../api/work-queue.ts';
import { readClusterId } from '../common/cluster-id.ts';
import { type ControllerContext, oncePerTerm } from '../common/context.ts';
import { repeatRounds, spreadOverRound } from '../common/rounds.ts';
import { Records } from '../common/records.ts';
import { VirtualIpIndex, type VirtualIp } from './virtual-ip-index.ts';

/** The servers keep this many manual virtual IPs for a service, all of IPv4. */
const MAX_MANUAL_IPS = 8;

/** The handle of a part that knows where ClusterIPs lead. */
export interface AddressSource {
  replace(current: readonly VirtualIp[], previous: readonly VirtualIp[]): void;
  /** Queues a service. The servers forget its addresses when its last instance and config entry go. */
  touch(name: string): void;
  /** Says that the part has named all its addresses. Nothing is written before all parts have. */
  complete(): void;
}

/** Returns the one writer of a leader's term. A write replaces all addresses of a service, so two writers would undo each other's work. */
export const virtualIpsOf = oncePerTerm((context: ControllerContext) => new VirtualIps(context));

/** Keeps the ClusterIPs of each service among its manual virtual IPs. It records which those are, and leaves the others as they are. */
class VirtualIps {
  readonly #context: ControllerContext;
  readonly #index = new VirtualIpIndex();
  readonly #queue: WorkQueue;
  readonly #sources: Promise<void>[] = [];
  /** Resolves when the records have been read. */
  readonly #assigned: Promise<Records>;

  constructor(context: ControllerContext) {
    this.#context = context;
    this.#queue = new WorkQueue((name) => this.#reconcile(name), context);
    this.#assigned = this.#followRecords();
    this.#assigned.catch(() => undefined);
  }

  addSource(): AddressSource {
    const { promise, resolve: complete } = Promise.withResolvers<void>();
    this.#sources.push(promise);
    const touch = (name: string): void => this.#queue.add(name);
    return { replace: (current, previous) => this.#index.replace(current, previous).forEach(touch), touch, complete };
  }

  async #followRecords(): Promise<Records> {
    const assigned = new Records('virtual-ips', await readClusterId(this.#context), this.#context);
    const compareAll = async (isFirst: boolean): Promise<void> => {
      await assigned.refresh();
      const names = new Set([...this.#index.names(), ...assigned.names()]);
      if (isFirst) for (const name of names) this.#queue.add(name);
      else await spreadOverRound(names, (name) => this.#queue.add(name), this.#context);
    };
    await repeatRounds(compareAll, 'cannot read the virtual IPs', this.#context);
    return assigned;
  }

  async #reconcile(name: string): Promise<void> {
    const { servers, signal } = this.#context;
    const assigned = await this.#assigned;
    await Promise.all(this.#sources);
    const { AutoVirtualIPs, ManualVirtualIPs } = (await servers.config.discoveryChain(name, { signal })).value;
    const stored = ManualVirtualIPs ?? [];
    // A service can have manual addresses only while it has an automatic one.
    const wanted = AutoVirtualIPs?.length ? this.#index.addressesOf(name).filter((address) => isIPv4(address)) : [];
    const ours = [...assigned.get(name).split(' '), ...wanted];
    const next = [...stored.filter((address) => !ours.includes(address)), ...wanted].slice(0, MAX_MANUAL_IPS).sort();
    if (next.join() !== stored.join()) {
      await servers.http.write('PUT', '/v1/internal/service-virtual-ip', { Service: name, ManualVIPs: next }, { signal });
    }
    await assigned.set(name, wanted.join(' '));
  }
}
