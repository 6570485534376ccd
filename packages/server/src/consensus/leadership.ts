import type { NodeStatus } from '@lictor/raft/internal';

/**
 * Tracks the leader for the rest of the server. It follows Raft's status, except that this server counts as leader only once it has applied
 * all entries that earlier leaders committed.
 */
export class Leadership {
  readonly #confirm: () => Promise<void>;
  readonly #leadershipListeners = new Set<(isLeader: boolean) => void>();
  readonly #leaderListeners = new Set<() => void>();
  #status: NodeStatus | undefined;
  #isLeader = false;
  #isClosed = false;

  /** `confirm` resolves when a newly elected server has applied all committed entries, and rejects when it has lost leadership meanwhile. */
  constructor(confirm: () => Promise<void>) {
    this.#confirm = confirm;
  }

  get isLeader(): boolean {
    return this.#isLeader;
  }

  /** Raft's status at the last change of role, term, leader or membership. */
  get status(): NodeStatus | undefined {
    return this.#status;
  }

  onLeadershipChange(listener: (isLeader: boolean) => void): () => void {
    this.#leadershipListeners.add(listener);
    return () => void this.#leadershipListeners.delete(listener);
  }

  onLeaderChange(listener: () => void): () => void {
    this.#leaderListeners.add(listener);
    return () => void this.#leaderListeners.delete(listener);
  }

  follow(status: NodeStatus | undefined): void {
    if (this.#isClosed) return;
    const before = this.#status;
    this.#status = status;
    if (status?.role !== 'leader') this.#setLeader(false);
    else if (before?.role !== 'leader' || before.term !== status.term) void this.#takeOver(status.term);
    if (before?.leader !== status?.leader || before?.leaderAddress !== status?.leaderAddress) this.#tellLeaderListeners();
  }

  /** Forgets the leader because the log has failed, and tells all listeners. */
  lost(): void {
    this.follow(undefined);
    this.#tellLeaderListeners();
  }

  /** Forgets the leader and ignores any later status. */
  close(): void {
    this.follow(undefined);
    this.#isClosed = true;
  }

  /** Resolves when this server leads, or when `isOver` returns true after a change of the leader. */
  untilLeading(isOver: () => boolean): Promise<void> {
    const isDecided = (): boolean => this.#isLeader || isOver();
    if (isDecided()) return Promise.resolve();
    return new Promise((resolve) => {
      const unsubscribe = this.onLeaderChange(() => {
        if (!isDecided()) return;
        unsubscribe();
        resolve();
      });
    });
  }

  async #takeOver(term: number): Promise<void> {
    this.#setLeader(false);
    try {
      await this.#confirm();
    } catch {
      // Leadership was lost meanwhile, which the next status from Raft reports.
      return;
    }
    if (this.#status?.role === 'leader' && this.#status.term === term) this.#setLeader(true);
  }

  #setLeader(isLeader: boolean): void {
    if (this.#isLeader === isLeader) return;
    this.#isLeader = isLeader;
    for (const listener of this.#leadershipListeners) listener(isLeader);
    this.#tellLeaderListeners();
  }

  #tellLeaderListeners(): void {
    for (const listener of this.#leaderListeners) listener();
  }
}
