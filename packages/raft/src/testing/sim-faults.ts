import { type Random, randomItem } from '@lictor/base';
import type { VirtualTime } from '@lictor/base/testing';
import type { NodeId } from '../core/entry.ts';
import type { MembershipChange } from '../core/membership.ts';
import type { FaultPlan } from './fault-plan.ts';
import { type Sent, SIM_OPTIONS, type SimNode } from './sim-node.ts';

/** The parts of a simulation that faults read and change. */
export interface SimWorld {
  readonly random: Random;
  readonly time: VirtualTime;
  readonly nodes: ReadonlyMap<NodeId, SimNode>;
  /** Links that drop all messages, as `from>to`. */
  readonly cut: Set<string>;
  readonly faultPlan: FaultPlan;
  readonly hasFaults: boolean;
  readonly counts: { crashes: number; membershipChanges: number };
  leader(): SimNode | undefined;
  /** Lets one client write or read. */
  client(): void;
  write(node: SimNode): void;
  read(node: SimNode): void;
}

/**
 * What goes wrong after a transfer. `cut-incoming`: the old leader receives nothing more. `cut-outgoing`: no server receives the target's
 * messages. `delayed`: the target is told to campaign only after the leader has abandoned the transfer.
 */
type TransferFault = 'none' | 'cut-incoming' | 'cut-outgoing' | 'delayed';

const TRANSFER_FAULTS: readonly TransferFault[] = ['none', 'cut-incoming', 'cut-outgoing', 'delayed'];

/** Injects the faults of a simulation. */
export class SimFaults {
  readonly #world: SimWorld;
  /** Servers whose `timeout-now` messages are delayed, with the time of delivery. */
  readonly #delayedCalls = new Map<NodeId, number>();

  constructor(world: SimWorld) {
    this.#world = world;
  }

  /** Returns the extra delay of a message. While transfers compete, a voter may also crash right after it has granted a vote. */
  extraDelayMs({ message }: Sent): number {
    if (this.#delayedCalls.size === 0) return 0;
    if (message.type === 'vote-reply' && !message.preVote && message.granted && this.#world.random.float() < 0.7) {
      const voter = this.#world.nodes.get(message.from);
      this.#world.time.at(this.#world.random.float() * 3, () => this.#world.hasFaults && voter !== undefined && this.#crash(voter, 4));
    }
    return message.type === 'timeout-now' ? Math.max(0, (this.#delayedCalls.get(message.to) ?? 0) - this.#world.time.nowMs) : 0;
  }

  /** Injects one random fault. */
  inject(): void {
    const dice = this.#world.random.float();
    const node = randomItem(this.#world.random, [...this.#world.nodes.values()]);
    if (node === undefined) return;
    if (dice < 0.2) this.#crash(node);
    else if (dice < 0.27) this.#powerLoss();
    else if (dice < 0.5) this.#partition();
    else if (dice < 0.6) this.#world.cut.clear();
    else if (dice < 0.7) this.#pause(node);
    else if (dice < 0.8) node.compact(Math.floor(this.#world.random.float() * 20));
    else if (dice < 0.88) this.#changeMembers();
    else if (dice < 0.96) this.transfer();
    else this.#startRivalTransfers();
  }

  #crash(node: SimNode, downMs = this.#world.faultPlan.downMs): void {
    if (!node.isUp) return;
    this.#world.counts.crashes++;
    node.crash();
    this.#world.time.at(1 + this.#world.random.float() * downMs, () => !node.isUp && node.start(this.#world.time.nowMs));
  }

  /** Crashes several servers at the same moment: entries that only they had, and had not synced, are lost. */
  #powerLoss(): void {
    for (const node of this.#world.nodes.values()) if (this.#world.random.float() < 0.7) this.#crash(node);
  }

  /** May crash a new leader soon, and often before any other server has heard of it, as in figure 8 of the paper. */
  maybeCrashSoon(node: SimNode): void {
    if (!this.#world.hasFaults || this.#world.random.float() >= this.#world.faultPlan.leaderCrashRate) return;
    if (this.#world.random.float() < 0.5) {
      const afterMs = this.#world.random.float() < 0.5 ? 0 : this.#world.random.float() * 30;
      this.#world.time.at(afterMs, () => {
        if (!this.#world.hasFaults) return;
        this.#cutOutgoing(node.id);
        for (let write = 0; write < 3 && node.raft?.role === 'leader'; write++) this.#world.write(node);
      });
    }
    this.#world.time.at(this.#world.random.float() * 60, () => this.#world.hasFaults && this.#crash(node));
  }

  /** Drops all messages from this server for a while. */
  #cutOutgoing(from: NodeId): void {
    for (const to of this.#world.nodes.keys()) this.#world.cut.add(`${from}>${to}`);
    this.#world.time.at(100, () => {
      for (const to of this.#world.nodes.keys()) this.#world.cut.delete(`${from}>${to}`);
    });
  }

  /** Drops all messages to this server for a while. */
  #cutIncoming(to: NodeId): void {
    for (const from of this.#world.nodes.keys()) this.#world.cut.add(`${from}>${to}`);
    this.#world.time.at(200, () => {
      for (const from of this.#world.nodes.keys()) this.#world.cut.delete(`${from}>${to}`);
    });
  }

  #partition(): void {
    const side = [...this.#world.nodes.keys()].filter(() => this.#world.random.float() < 0.5);
    this.#cutOff(new Set(side), this.#world.random.float() < 0.3);
  }

  #cutOff(side: ReadonlySet<NodeId>, oneWay: boolean): void {
    this.#world.cut.clear();
    for (const a of this.#world.nodes.keys()) {
      for (const b of this.#world.nodes.keys()) {
        if (side.has(a) && !side.has(b)) this.#world.cut.add(`${a}>${b}`);
        if (side.has(b) && !side.has(a) && !oneWay) this.#world.cut.add(`${a}>${b}`);
      }
    }
  }

  #pause(node: SimNode): void {
    node.paused = true;
    this.#world.time.at(100 + this.#world.random.float() * 1000, () => {
      node.paused = false;
      // Requests have piled up in the socket during the pause, and the server reads them before its next tick.
      if (this.#world.hasFaults && node.raft?.role === 'leader') this.#world.read(node);
    });
  }

  #changeMembers(): void {
    const leader = this.#world.leader();
    if (leader === undefined) return;
    const changes = drawMembershipChanges([...this.#world.nodes.keys()], leader.raft?.membership.voters ?? [], this.#world.random);
    leader.request((raft) => {
      raft.changeMembership(changes, this.#world.time.nowMs);
      this.#world.counts.membershipChanges++;
      this.maybeCrashSoon(leader);
      this.#maybeSplit(leader, changes);
    });
  }

  /** May isolate the leader and the new voters, so that only they learn of the change. */
  #maybeSplit(leader: SimNode, changes: readonly MembershipChange[]): void {
    if (this.#world.random.float() < 0.5) return;
    const coming = changes.filter(({ to }) => to === 'voter').map(({ id }) => id);
    this.#cutOff(new Set([leader.id, ...coming]), false);
  }

  /** Transfers leadership, with an optional fault just after the target has been told to campaign. */
  transfer(fault: TransferFault | undefined = randomItem(this.#world.random, TRANSFER_FAULTS)): void {
    const leader = this.#world.leader();
    const to = randomItem(
      this.#world.random,
      [...this.#world.nodes.keys()].filter((id) => id !== leader?.id),
    );
    if (leader === undefined || to === undefined) return;
    const callMs = fault === 'delayed' ? this.#delayCall(to) : 0;
    if (!this.#startTransfer(leader, to)) return;
    if (fault === 'cut-outgoing') this.#cutOutgoing(to);
    else if (fault === 'cut-incoming' || fault === 'delayed') {
      this.#world.time.at(callMs, () => this.#world.hasFaults && this.#serveReadsCutOff(leader));
    }
  }

  /**
   * Delays the message to the target until the leader has abandoned the transfer and would trust its lease again if it had a bug. Returns
   * the delay.
   */
  #delayCall(to: NodeId): number {
    const waitMs = SIM_OPTIONS.electionTimeoutMs + 10 + this.#world.random.float() * 60;
    this.#delayedCalls.set(to, this.#world.time.nowMs + waitMs);
    this.#world.time.at(waitMs + 10, () => this.#delayedCalls.clear());
    return waitMs;
  }

  /** Drops all messages to the leader, so that it does not learn of its successor, and sends it reads for as long as it answers them. */
  #serveReadsCutOff(leader: SimNode): void {
    this.#cutIncoming(leader.id);
    for (let afterMs = 20; afterMs < SIM_OPTIONS.leaseMs; afterMs += 20) {
      this.#world.time.at(afterMs, () => this.#world.hasFaults && this.#world.client());
      this.#world.time.at(afterMs, () => this.#world.hasFaults && leader.raft?.role === 'leader' && this.#world.read(leader));
    }
  }

  #startTransfer(leader: SimNode, to: NodeId): boolean {
    let accepted = false;
    leader.request((raft) => {
      raft.transferLeadership(to, this.#world.time.nowMs);
      accepted = true;
    });
    return accepted;
  }

  /** Starts two transfers whose targets campaign in the same term, because the first message is delayed, while voters restart. */
  #startRivalTransfers(): void {
    const leader = this.#world.leader();
    const [first, second] = leader?.raft?.membership.voters.filter((id) => id !== leader.id) ?? [];
    if (leader === undefined || first === undefined || second === undefined || !this.#startTransfer(leader, first)) return;
    const { electionTimeoutMs } = SIM_OPTIONS;
    const callMs = this.#world.time.nowMs + electionTimeoutMs + 40;
    const laterMs = this.#world.random.float() * (10 + 2 * (this.#world.faultPlan.delayMs + this.#world.faultPlan.diskMs));
    this.#delayedCalls.set(first, callMs).set(second, callMs + laterMs);
    this.#world.cut.add(`${first}>${second}`).add(`${second}>${first}`);
    this.#world.time.at(electionTimeoutMs + 15, () => this.#world.hasFaults && this.#startTransfer(leader, second));
    this.#world.time.at(2.5 * electionTimeoutMs, () => this.#delayedCalls.clear());
  }
}

/**
 * Draws membership changes: some servers get a random role, or all voters are replaced by the other servers, so that the old and the new
 * majority need not overlap.
 */
function drawMembershipChanges(ids: readonly NodeId[], voters: readonly NodeId[], random: Random): readonly MembershipChange[] {
  if (random.float() < 0.3) return ids.map((id): MembershipChange => ({ id, to: voters.includes(id) ? 'none' : 'voter' }));
  return ids
    .filter(() => random.float() < 0.4)
    .map((id): MembershipChange => ({ id, to: randomItem(random, ['voter', 'learner', 'none']) }));
}
