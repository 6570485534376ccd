import { isDeepStrictEqual } from 'node:util';
import { coalesce } from '@lictor/base';
import { isServerMember } from '@lictor/protocol/internal';
import type { GrpcApiDeps } from './deps.ts';

export interface LiveServer {
  readonly id: string;
  readonly address: string;
  readonly wanAddress: string;
  readonly version: string;
}

const ALIVE = 1;

/** The servers of the datacenter that gossip knows as alive. One search of the members serves all watchers. */
export class LiveServers {
  readonly #membership: GrpcApiDeps['membership'];
  readonly #listeners = new Set<() => void>();
  #current: readonly LiveServer[] = [];

  constructor({ membership, pools }: Pick<GrpcApiDeps, 'membership' | 'pools'>) {
    this.#membership = membership;
    this.#search();
    const search = coalesce(() => this.#search());
    for (const pool of [pools.lan, pools.wan]) pool?.onChange(search);
  }

  get current(): readonly LiveServer[] {
    return this.#current;
  }

  /** Calls `onServers` soon and after each change, but never while its last call is pending. */
  watch(signal: AbortSignal, onServers: (servers: readonly LiveServer[]) => Promise<void>): void {
    if (signal.aborted) return;
    const listener = coalesce(() => onServers(this.#current));
    this.#listeners.add(listener);
    signal.addEventListener('abort', () => this.#listeners.delete(listener), { once: true });
    listener();
  }

  #search(): void {
    const wan = new Map(this.#membership.members(true).map(({ Tags, Addr }) => [Tags['id'], Addr]));
    const next = this.#membership
      .members(false)
      .filter(({ Tags, Status }) => Status === ALIVE && isServerMember({ tags: Tags }))
      .map(({ Addr, Tags: { id = '', build = '' } }) => ({
        id,
        address: Addr,
        wanAddress: wan.get(id) ?? Addr,
        version: build.replace(/:.*/, ''),
      }));
    if (isDeepStrictEqual(next, this.#current)) return;
    this.#current = next;
    for (const listener of this.#listeners) listener();
  }
}
