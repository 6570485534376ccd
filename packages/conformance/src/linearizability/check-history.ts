import { checkKey, type Failure } from './check-key.ts';
import type { Operation } from './operation.ts';

export interface HistoryResult {
  /** The number of checked operations. Failed ones and reads without an answer are not checked. */
  readonly checked: number;
  readonly keys: number;
  /** Keys whose operations have no linearization. */
  readonly failures: readonly Failure[];
}

/** Checks each key separately, because linearizability is local (Herlihy and Wing 1990, theorem 1). Every key is absent at first. */
export function checkHistory(operations: readonly Operation[]): HistoryResult {
  const byKey = Map.groupBy(operations, (operation) => operation.key);
  const failures: Failure[] = [];
  for (const ofKey of byKey.values()) {
    const result = checkKey(ofKey);
    if (!result.linearizable) failures.push(result.failure);
  }
  return { checked: operations.filter(isChecked).length, keys: byKey.size, failures };
}

function isChecked({ call, outcome }: Operation): boolean {
  return outcome.status === 'ok' || (outcome.status === 'unknown' && call.kind !== 'get');
}
