import type { Random } from '@lictor/base';
import type { ServerProcess } from '../cluster/process.ts';
import type { AnswerChecker } from '../observers/answer-checker.ts';
import type { Reference } from '../observers/reference.ts';
import type { Scheduler } from '../time/scheduler.ts';
import type { Caller } from './caller.ts';

export interface Counts {
  operations: number;
  acknowledgedWrites: number;
  reads: number;
  blockingReads: number;
  locks: number;
  sessions: number;
  revokedTokens: number;
  leaves: number;
  registrations: number;
}

/** The environment that all clients share. */
export interface ClientWorld {
  readonly scheduler: Scheduler;
  readonly random: Random;
  readonly caller: Caller;
  readonly reference: Reference;
  readonly answers: AnswerChecker;
  readonly counts: Counts;
  /** Returns the servers that accept calls. */
  readonly servers: () => readonly ServerProcess[];
  readonly report: (what: string) => void;
  /** Returns how long the server has been paused since then, in virtual time. */
  readonly pausedSince: (process: ServerProcess, sinceMs: number) => number;
  /** Returns how long ago the server heard from a leader, or started if it never did, by its own clock. */
  readonly heardLeaderAgoMs: (process: ServerProcess) => number;
  /** The values of refused writes, which must never appear. */
  readonly refusedValues: Set<string>;
  readonly thinkMs: number;
  /** Whether clients must start no further operations. */
  isOver: boolean;
  /** Returns a new value, so that each value is written only once. */
  readonly nextValue: () => string;
}

export function pick<T>(random: Random, items: readonly T[]): T | undefined {
  return items[Math.floor(random.float() * items.length)];
}

export function think(world: ClientWorld): Promise<void> {
  return world.scheduler.wait(world.thinkMs * (0.1 + world.random.float() * 1.8), undefined);
}

/** The maximum duration of a call, which may have to wait for an election and for a dead connection. */
export const CALL_MS = 25_000;
