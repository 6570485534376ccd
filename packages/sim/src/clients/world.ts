import type { Random } from '@lictor/base';
import type { KvWrite } from '@lictor/protocol/internal';
import type { ServerProcess } from '../cluster/process.ts';
import type { AnswerChecker } from '../observers/answer-checker.ts';
import type { Reference } from '../observers/reference.ts';
import type { Scheduler } from '../time/scheduler.ts';
import type { Caller } from './caller.ts';

export const ZERO_COUNTS = {
  operations: 0,
  acknowledgedWrites: 0,
  reads: 0,
  blockingReads: 0,
  locks: 0,
  sessions: 0,
  revokedTokens: 0,
  leaves: 0,
  registrations: 0,
};
export type Counts = typeof ZERO_COUNTS;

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

export function think(world: ClientWorld): Promise<void> {
  return world.scheduler.wait(world.thinkMs * (0.1 + world.random.float() * 1.8), undefined);
}

/** The maximum duration of a call, which may have to wait for an election and for a dead connection. */
export const CALL_MS = 25_000;

export function kvWrite(Key: string, value: string, more?: Partial<KvWrite>): KvWrite {
  return { Key, Value: Buffer.from(value), Flags: 0, Session: '', ModifyIndex: 0, ...more };
}
