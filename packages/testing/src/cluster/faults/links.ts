/** The faults of a link from one agent to another. */
export interface LinkFaults {
  /** Nothing arrives, and neither side sees an error. */
  isCut: boolean;
  /** Open and new connections are reset. */
  isRefusing: boolean;
  delayMs: number;
  /** The share of datagrams that are lost, 0 to 1. */
  lossRate: number;
}

export const NO_FAULTS: Readonly<LinkFaults> = { isCut: false, isRefusing: false, delayMs: 0, lossRate: 0 };

/** The link from one agent to another, in one direction. */
export class Link {
  readonly from: string;
  readonly to: string;
  #faults: LinkFaults = NO_FAULTS;
  readonly #listeners = new Set<() => void>();

  constructor(from: string, to: string) {
    this.from = from;
    this.to = to;
  }

  get faults(): Readonly<LinkFaults> {
    return this.#faults;
  }

  change(faults: Partial<LinkFaults>): void {
    this.#faults = { ...this.#faults, ...faults };
    for (const listener of this.#listeners) listener();
  }

  heal(): void {
    this.change(NO_FAULTS);
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Resolves when the link is not cut. */
  async passable(): Promise<void> {
    while (this.#faults.isCut) {
      await new Promise<void>((resolve) => {
        const unsubscribe = this.onChange(() => {
          unsubscribe();
          resolve();
        });
      });
    }
  }
}

/** All links of a cluster. */
export class Links {
  readonly #links = new Map<string, Link>();

  constructor(agents: readonly string[]) {
    for (const from of agents) for (const to of agents) if (from !== to) this.#links.set(`${from} ${to}`, new Link(from, to));
  }

  /** @throws RangeError when both are the same agent, or when one belongs to another cluster */
  between(from: string, to: string): Link {
    const link = this.#links.get(`${from} ${to}`);
    if (link === undefined) throw new RangeError(`there is no link from ${from} to ${to}`);
    return link;
  }

  all(): Iterable<Link> {
    return this.#links.values();
  }
}
