/** A lock that a client acquired according to the server's answer. */
export interface LockHold {
  readonly key: string;
  readonly client: string;
  readonly session: string;
  /** The key's LockIndex, read while the lock was held. It serves as fencing token. */
  readonly lockIndex: number;
  /** Times of the request and of its answer. */
  readonly askedMs: number;
  readonly acquiredMs: number;
}

/**
 * Returns violations of fencing: a hold must have a greater LockIndex than those acquired before its request, and no two sessions
 * may share one.
 */
export function checkFencing(holds: readonly LockHold[]): string[] {
  return [...Map.groupBy(holds, (hold) => hold.key).values()].flatMap(checkKeyFencing);
}

function checkKeyFencing(holds: readonly LockHold[]): string[] {
  const problems: string[] = [];
  const owners = new Map<number, LockHold>();
  for (const hold of holds) {
    const owner = owners.get(hold.lockIndex);
    if (owner !== undefined && owner.session !== hold.session)
      problems.push(`${describeHold(owner)} and ${describeHold(hold)} have the same LockIndex`);
    owners.set(hold.lockIndex, hold);
  }
  const byAsked = holds.toSorted((a, b) => a.askedMs - b.askedMs);
  const byAcquired = holds.toSorted((a, b) => a.acquiredMs - b.acquiredMs);
  let greatest: LockHold | undefined;
  let next = 0;
  for (const hold of byAsked) {
    for (; (byAcquired[next]?.acquiredMs ?? Number.POSITIVE_INFINITY) < hold.askedMs; next++) {
      const before = byAcquired[next];
      if (before !== undefined && before.lockIndex > (greatest?.lockIndex ?? 0)) greatest = before;
    }
    if (greatest === undefined) continue;
    const again = greatest.session === hold.session && greatest.lockIndex === hold.lockIndex;
    if (hold.lockIndex <= greatest.lockIndex && !again) problems.push(`${describeHold(hold)} came after ${describeHold(greatest)}`);
  }
  return problems;
}

function describeHold({ key, client, lockIndex, acquiredMs }: LockHold): string {
  return `${client}'s lock of ${key} at ${acquiredMs.toFixed(3)} ms with LockIndex ${lockIndex}`;
}
