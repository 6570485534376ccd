import { type Clock, type Random, randomInteger, sleep } from '@lictor/base';
import {
  type CallOptions,
  cancelled,
  type Coordinate,
  isRetryLater,
  LictorError,
  mayRepeat,
  METHODS,
  RetryBudget,
  type RetryBudgetOptions,
  type RpcMethod,
} from '@lictor/protocol/internal';

/** A server of any datacenter, as the WAN gossip pool knows it. */
export interface WanServer {
  /** The name of its node. */
  readonly name: string;
  readonly datacenter: string;
  /** `ip:port` of its RPC port. */
  readonly address: string;
  readonly isAlive: boolean;
  /** The server's network coordinate; undefined while it is not known. */
  readonly coordinate: Coordinate | undefined;
  /** Estimated round-trip time from this server, in seconds; undefined when it is not known yet. */
  readonly rttSeconds: number | undefined;
}

/** The servers of all datacenters. */
export interface DatacenterDirectory {
  /** All servers, including this one. */
  servers(): readonly WanServer[];
}

/** The initial network coordinate of a node, with Serf's default settings. */
const ORIGIN: Coordinate = { Vec: [0, 0, 0, 0, 0, 0, 0, 0], Error: 1.5, Adjustment: 0, Height: 1e-5 };

export interface DatacenterCallsDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly directory: DatacenterDirectory;
  /** Calls a server of another datacenter, which forwards the call to its own leader when necessary. */
  readonly call: (server: WanServer, method: string, request: unknown, options: CallOptions) => Promise<unknown>;
}

const RETRY_MS = 250;

/** The directory without a WAN pool: it has only this server. */
export function singleDatacenterDirectory(datacenter: string, serverName: string, address: string): DatacenterDirectory {
  const servers = [{ name: serverName, datacenter, address, isAlive: true, coordinate: ORIGIN, rttSeconds: 0 }];
  return { servers: () => servers };
}

/** Names of all datacenters, sorted by the median distance of their servers, then by name. */
export function datacentersByDistance(directory: DatacenterDirectory, own: string): readonly string[] {
  const distances = new Map<string, number[]>([[own, [0]]]);
  for (const { datacenter, rttSeconds } of directory.servers()) {
    const known = distances.get(datacenter) ?? [];
    distances.set(datacenter, datacenter === own ? [0] : [...known, rttSeconds ?? Infinity]);
  }
  const medians = [...distances].map(([name, values]) => ({ name, median: values.sort((a, b) => a - b)[values.length >> 1] ?? Infinity }));
  return medians.sort((left, right) => compare(left.median, right.median) || (left.name < right.name ? -1 : 1)).map(({ name }) => name);
}

/** Compares without subtracting, because unknown distances are infinite and their difference would be NaN. */
function compare(left: number, right: number): number {
  return left === right ? 0 : left < right ? -1 : 1;
}

/** Forwards calls to other datacenters. A write that may have been carried out is not repeated. */
export class DatacenterCalls {
  readonly #options: RetryBudgetOptions;
  readonly #deps: DatacenterCallsDeps;

  constructor(options: RetryBudgetOptions, deps: DatacenterCallsDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** @throws LictorError `no-path-to-datacenter` when the datacenter has no live server, or the error that its server answers with */
  async call(datacenter: string, method: RpcMethod, request: unknown, options: CallOptions): Promise<unknown> {
    const { clock, random } = this.#deps;
    const budget = new RetryBudget(clock, this.#options, options.query);
    for (let attempt = randomInteger(random, 1024); ; attempt++) {
      const servers = this.#serversOf(datacenter);
      const server = servers[attempt % servers.length];
      if (server === undefined) throw new LictorError('no-path-to-datacenter', 'No path to datacenter');
      try {
        return await this.#deps.call(server, method, request, budget.attempt(options));
      } catch (thrown) {
        const failure = LictorError.from(thrown);
        // All servers of that datacenter would ask the same leader.
        if (isRetryLater(failure)) throw failure;
        if (!mayRepeat(failure, METHODS[method].isRepeatable) || budget.remainingMs(failure) === 0) throw failure;
      }
      await sleep(clock, RETRY_MS * (0.5 + random.float()), options.signal).catch(() => {
        throw cancelled();
      });
    }
  }

  #serversOf(datacenter: string): readonly WanServer[] {
    return this.#deps.directory.servers().filter((server) => server.datacenter === datacenter && server.isAlive);
  }
}
