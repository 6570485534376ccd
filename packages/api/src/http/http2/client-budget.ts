/** The most that one request counts as. It is the size of the largest body that the API keeps in memory. */
const MAX_REQUEST_BYTES = 2 * 1024 * 1024;

/** The part of its client's budget that one request holds. */
export interface Reservation {
  /** Returns false, and holds what it held before, when the budget has no room. */
  growTo(bytes: number): boolean;
  release(): void;
}

/**
 * Limits the memory of each client address to what it could hold over HTTP/1: one request of the largest size for each allowed connection.
 * Without this, streams would multiply the limit on connections for large requests as well as for cheap blocking queries.
 */
export class ClientBudget {
  readonly #bytes = new Map<string, number>();
  readonly #maxConnections: () => number;

  /** @param maxConnections returns the present `limits.http_max_conns_per_client`, where 0 is no limit */
  constructor(maxConnections: () => number) {
    this.#maxConnections = maxConnections;
  }

  /** Returns an empty reservation. A Unix socket has no address and no limit. */
  reserve(address: string | undefined): Reservation {
    let heldBytes = 0;
    const resize = (bytes: number): boolean => {
      const fits = address === undefined || this.#add(address, bytes - heldBytes);
      if (fits) heldBytes = bytes;
      return fits;
    };
    return { growTo: (bytes) => bytes <= heldBytes || resize(Math.min(bytes, MAX_REQUEST_BYTES)), release: () => void resize(0) };
  }

  #add(address: string, bytes: number): boolean {
    const totalBytes = (this.#bytes.get(address) ?? 0) + bytes;
    const maxBytes = this.#maxConnections() * MAX_REQUEST_BYTES;
    if (bytes > 0 && maxBytes > 0 && totalBytes > maxBytes) return false;
    if (totalBytes === 0) this.#bytes.delete(address);
    else this.#bytes.set(address, totalBytes);
    return true;
  }
}
