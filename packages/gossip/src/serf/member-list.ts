import { type Random, randomItem } from '@lictor/base';
import { parseDuration } from '@lictor/protocol/internal';
import type { NodeView } from '../swim/index.ts';
import type { Member, MembershipEvent, MemberStatus } from '../types.ts';
import type { Intent, LeaveIntent } from '../wire/serf-message.ts';
import type { SerfTiming } from './options.ts';

interface Entry {
  member: Member;
  /** The Lamport time of the status. */
  statusTime: number;
  /** When the member left or failed. */
  goneMs: number;
  /** An operator has asked to remove the member as soon as it is gone. */
  isPruned: boolean;
}

/**
 * The members of the pool with Serf's statuses. SWIM reports who is reachable; intents with Lamport times tell who left on purpose.
 *
 * alive -> leaving (intent) -> left (gone); alive -> failed (gone without intent) -> left (an operator's intent); any -> alive (joins
 * again).
 */
export class MemberList {
  readonly #entries = new Map<string, Entry>();
  readonly #intents = new RecentIntents();
  readonly #emit: (event: MembershipEvent) => void;

  constructor(emit: (event: MembershipEvent) => void) {
    this.#emit = emit;
  }

  members(): Member[] {
    return [...this.#entries.values()].map(({ member }) => member);
  }

  member(name: string): Member | undefined {
    return this.#entries.get(name)?.member;
  }

  count(status: MemberStatus): number {
    let count = 0;
    for (const entry of this.#entries.values()) if (entry.member.status === status) count++;
    return count;
  }

  withStatus(status: MemberStatus): Member[] {
    return this.members().filter((member) => member.status === status);
  }

  statusTimeOf(name: string): number {
    return this.#entries.get(name)?.statusTime ?? 0;
  }

  statusTimes(): (readonly [string, number])[] {
    return [...this.#entries].map(([name, { statusTime }]) => [name, statusTime] as const);
  }

  joined(node: NodeView): void {
    const intent = this.#intents.take(node.name);
    const knownTime = this.#entries.get(node.name)?.statusTime ?? 0;
    const isNewer = intent !== undefined && intent.time > knownTime;
    const member = memberOf(node, isNewer && intent.type === 'leave-intent' ? 'leaving' : 'alive');
    this.#entries.set(node.name, { member, statusTime: isNewer ? intent.time : knownTime, goneMs: 0, isPruned: false });
    this.#emit({ type: 'join', member });
  }

  updated(node: NodeView): void {
    const entry = this.#entries.get(node.name);
    if (entry === undefined) return;
    entry.member = memberOf(node, entry.member.status);
    this.#emit({ type: 'update', member: entry.member });
  }

  gone(node: NodeView, isGraceful: boolean, nowMs: number): void {
    const entry = this.#entries.get(node.name);
    if (entry === undefined) return;
    entry.goneMs = nowMs;
    const hasLeft = isGraceful || entry.member.status === 'leaving';
    entry.member = memberOf(node, hasLeft ? 'left' : 'failed');
    this.#emit({ type: hasLeft ? 'leave' : 'failed', member: entry.member });
    if (entry.isPruned) this.#prune(entry, nowMs);
  }

  /** Sets this member's own entry, which messages from others never change. */
  setSelf(node: NodeView, status: MemberStatus, time: number): void {
    this.#entries.set(node.name, { member: memberOf(node, status), statusTime: time, goneMs: 0, isPruned: false });
  }

  /** @returns whether the intent is new, so that it must be broadcast */
  intent(intent: Intent, nowMs: number): boolean {
    const entry = this.#entries.get(intent.node);
    if (entry === undefined) return this.#intents.add(intent, nowMs);
    const isNew = intent.time > entry.statusTime;
    if (!isNew) return false;
    entry.statusTime = intent.time;
    if (intent.type === 'leave-intent') return this.#leaveIntent(entry, intent, nowMs);
    entry.isPruned = false;
    if (entry.member.status === 'leaving') setStatus(entry, 'alive');
    return true;
  }

  /** Removes members whose timeout has passed. */
  reap(nowMs: number, { reconnectTimeoutMs, tombstoneTimeoutMs, recentIntentMs }: SerfTiming): void {
    this.#intents.reap(nowMs, recentIntentMs);
    for (const { member, goneMs } of this.#entries.values()) {
      const { status } = member;
      if (status !== 'failed' && status !== 'left') continue;
      const timeoutMs = advertisedTimeoutMs(member) ?? (status === 'failed' ? reconnectTimeoutMs : tombstoneTimeoutMs);
      if (nowMs - goneMs > timeoutMs) this.#erase(member);
    }
  }

  #erase(member: Member): void {
    if (this.#entries.delete(member.name)) this.#emit({ type: 'reap', member });
  }

  #leaveIntent(entry: Entry, { prune }: LeaveIntent, nowMs: number): true {
    if (entry.member.status === 'alive') setStatus(entry, 'leaving');
    else if (entry.member.status === 'failed') {
      setStatus(entry, 'left');
      entry.goneMs = nowMs;
      this.#emit({ type: 'leave', member: entry.member });
    }
    if (prune && entry.member.status === 'left') this.#prune(entry, nowMs);
    // The member may have failed without being detected yet.
    else if (prune) entry.isPruned = true;
    return true;
  }

  #prune({ member, statusTime }: Entry, nowMs: number): void {
    this.#erase(member);
    // Remember the intent: older intents about this member still circulate and must not count as new.
    this.#intents.add({ type: 'leave-intent', time: statusTime, node: member.name, prune: true }, nowMs);
  }
}

/** A member can say in the tag `rc_tm` how long it wants to be kept after it has gone, as Consul's short-lived clients do. */
function advertisedTimeoutMs({ tags }: Member): number | undefined {
  const timeoutMs = parseDuration(tags['rc_tm'] ?? '0s') ?? 0;
  return timeoutMs > 0 ? timeoutMs : undefined;
}

function memberOf({ name, id, address, tags, versions }: NodeView, status: MemberStatus): Member {
  return Object.freeze({ name, id, address, tags, status, protocolVersion: versions.current });
}

function setStatus(entry: Entry, status: MemberStatus): void {
  entry.member = Object.freeze({ ...entry.member, status });
}

/**
 * Picks a failed member to contact again, so that the parts of a partitioned pool find each other. Each member tries at most one per
 * interval, with a probability that grows with the share of failed members. Together the pool tries each failed member about once per
 * interval.
 */
export function memberToReconnect(members: MemberList, random: Random): string | undefined {
  const failed = members.withStatus('failed');
  if (failed.length === 0) return undefined;
  const alive = Math.max(1, members.count('alive'));
  if (random.float() > failed.length / alive) return undefined;
  return randomItem(random, failed)?.address;
}

interface Remembered {
  readonly intent: Intent;
  readonly atMs: number;
}

const MAX_INTENTS = 4096;

/** Intents about members that are not known yet, since gossip arrives in any order. */
class RecentIntents {
  readonly #byNode = new Map<string, Remembered>();

  /** @returns whether the intent is newer than the known one */
  add(intent: Intent, nowMs: number): boolean {
    const known = this.#byNode.get(intent.node);
    if (known !== undefined && known.intent.time >= intent.time) return false;
    if (known === undefined && this.#byNode.size >= MAX_INTENTS) return false;
    this.#byNode.set(intent.node, { intent, atMs: nowMs });
    return true;
  }

  take(node: string): Intent | undefined {
    const intent = this.#byNode.get(node)?.intent;
    this.#byNode.delete(node);
    return intent;
  }

  reap(nowMs: number, maxAgeMs: number): void {
    for (const [node, { atMs }] of this.#byNode) if (nowMs - atMs > maxAgeMs) this.#byNode.delete(node);
  }
}
