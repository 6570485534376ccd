import { Buffer } from 'node:buffer';
import type { TxnOperationRequest } from '@lictor/sdk';
import type { CopyChange } from './copies.ts';

/** These are the servers' limit of operations in a transaction, and half of their default for its size. */
const MAX_OPERATIONS = 128;
const MAX_BYTES = 256 * 1024;

/** Joins changes, in their order, into few transactions that the servers accept. */
export function* batchesOf(changes: readonly CopyChange[]): Generator<TxnOperationRequest[], void, void> {
  let batch: TxnOperationRequest[] = [];
  let batchBytes = 0;
  for (const change of changes) {
    const bytes = Buffer.byteLength(JSON.stringify(change));
    if (batch.length > 0 && (batch.length + change.length > MAX_OPERATIONS || batchBytes + bytes > MAX_BYTES)) {
      yield batch;
      [batch, batchBytes] = [[], 0];
    }
    batch.push(...change);
    batchBytes += bytes;
  }
  if (batch.length > 0) yield batch;
}
