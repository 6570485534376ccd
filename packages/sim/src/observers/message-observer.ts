import type { AppendRequest, Message } from '@lictor/raft/internal';
import type { ServerHeartbeat } from '@lictor/server/internal';
import type { Host, MessageObserver } from '../network/virtual-network.ts';
import type { LogObserver } from './log-mirror.ts';
import type { Reference } from './reference.ts';

/** Checks the promises that servers make to each other in messages. */
export class RaftObserver implements MessageObserver {
  readonly #votes = new Map<string, string>();
  readonly #logs: LogObserver;
  readonly #reference: Reference;
  readonly #report: (what: string) => void;
  readonly #onLeader: (host: Host, term: number) => void;
  /** When each process last heard from a leader. */
  readonly heardLeaderMs = new Map<Host, number>();
  readonly #nowMs: () => number;
  #clusterId: string | undefined;

  constructor(
    logs: LogObserver,
    reference: Reference,
    nowMs: () => number,
    report: (what: string) => void,
    onLeader: (host: Host, term: number) => void,
  ) {
    this.#logs = logs;
    this.#reference = reference;
    this.#nowMs = nowMs;
    this.#report = report;
    this.#onLeader = onLeader;
  }

  /** Checks that the cluster is bootstrapped only once. */
  joined(host: Host, clusterId: string): void {
    this.#clusterId ??= clusterId;
    if (clusterId !== this.#clusterId) this.#report(`one cluster: ${host.nodeId} belongs to ${clusterId}, others to ${this.#clusterId}`);
  }

  /**
   * Checks that a server never answers with a lower incarnation than the sender knows for it, because the sender would ignore that answer.
   */
  answered({ known }: ServerHeartbeat, { from }: ServerHeartbeat): void {
    const higher = known.find(({ id, incarnation }) => id === from.id && incarnation > from.incarnation);
    if (higher !== undefined)
      this.#report(`incarnation: ${from.name} answers as ${from.incarnation}, but is known as ${higher.incarnation}`);
  }

  sent(host: Host, message: Message): void {
    switch (message.type) {
      case 'append':
        this.#leads(host, message.term);
        this.#complete(host, message);
        break;
      case 'heartbeat':
      case 'snapshot':
      case 'timeout-now':
        this.#leads(host, message.term);
        break;
      case 'vote-reply':
        if (message.granted && !message.preVote) this.#voted(host, message.term, message.to);
        break;
      case 'append-reply':
        if (!message.rejected) this.#acknowledged(host, message.index);
        break;
      default:
    }
  }

  received(host: Host, { type, snapshot }: Message & { readonly snapshot?: { readonly index: number } }): void {
    if (type === 'append' || type === 'heartbeat' || type === 'snapshot') this.heardLeaderMs.set(host, this.#nowMs());
    if (type !== 'snapshot' || snapshot === undefined) return;
    const mirror = this.#logs.mirrorOf(host.nodeId);
    mirror.snapshotIndex = Math.max(mirror.snapshotIndex, snapshot.index);
  }

  #leads(host: Host, term: number): void {
    const known = this.#logs.leaders.get(term);
    if (known === host.nodeId) return;
    if (known !== undefined) return this.#report(`election safety: ${known} and ${host.nodeId} lead in term ${term}`);
    this.#logs.leaders.set(term, host.nodeId);
    this.#onLeader(host, term);
  }

  /**
   * Checks leader completeness: the leader's log contains all entries that were committed in earlier terms, before the first entry of its
   * own.
   */
  #complete(host: Host, { term, prevIndex, prevTerm, entries }: AppendRequest): void {
    this.#compare(host, prevIndex, prevTerm, term);
    for (const entry of entries) this.#compare(host, entry.index, entry.term, term);
    const own = entries.find((entry) => entry.term === term);
    if (own === undefined || own.kind !== 'noop') return;
    const committed = this.#reference.lastBefore(term);
    if (committed >= own.index)
      this.#report(`leader completeness: ${host.nodeId} starts term ${term} at ${own.index}, but ${committed} was committed`);
  }

  #compare(host: Host, index: number, heldTerm: number, term: number): void {
    // A leader of an older term, elected by delayed votes, may lack entries that a newer leader has committed. It cannot commit anything.
    const committed = this.#reference.termAt(index, term);
    if (committed === undefined || committed === heldTerm) return;
    this.#report(
      `leader completeness: ${host.nodeId} in term ${term} has entry ${index} of term ${heldTerm}, but the one of term ${committed} was committed`,
    );
  }

  #voted(host: Host, term: number, candidate: string): void {
    const key = `${host.nodeId} ${term}`;
    const known = this.#votes.get(key);
    if (known !== undefined && known !== candidate)
      this.#report(`one vote per term: ${host.nodeId} in term ${term} for ${known} and ${candidate}`);
    this.#votes.set(key, candidate);
    const { ackedState } = this.#logs.mirrorOf(host.nodeId);
    if (ackedState.term < term || (ackedState.term === term && ackedState.vote !== candidate)) {
      this.#report(`durability: ${host.nodeId} sends a vote in term ${term} that is not on its disk`);
    }
  }

  #acknowledged(host: Host, index: number): void {
    const mirror = this.#logs.mirrorOf(host.nodeId);
    if (index <= mirror.ackedIndex || index <= mirror.snapshotIndex) return;
    this.#report(`durability: ${host.nodeId} acknowledges entry ${index}, but its disk ends at ${mirror.ackedIndex}`);
  }
}
