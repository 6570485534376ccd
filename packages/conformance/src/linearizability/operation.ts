/**
 * A history of operations on a key-value store, with their answers.
 *
 * Invariants:
 * 1. `callMs` and `returnMs` come from one monotonic clock; an interval is closed, so two that touch are concurrent.
 * 2. A client has one pending operation at a time. After one with an unknown outcome it continues under another `client` name or not at all
 *    (the checker does not need this, the printed history does).
 * 3. `failed` means that the operation certainly had no effect. Otherwise it is `unknown`.
 */
export interface Operation {
  readonly client: string;
  readonly key: string;
  readonly call: Call;
  readonly callMs: number;
  readonly outcome: Outcome;
}

export type Call =
  | { readonly kind: 'get' }
  | { readonly kind: 'put'; readonly value: string }
  /** Writes only if the key's ModifyIndex is `index`; 0 means only if the key does not exist. */
  | { readonly kind: 'cas'; readonly index: number; readonly value: string }
  /** With `index`, deletes only if the ModifyIndex is equal. An absent key counts as deleted. */
  | { readonly kind: 'delete'; readonly index?: number };

export type Outcome =
  | { readonly status: 'ok'; readonly returnMs: number; readonly answer: CallResult }
  /** The operation may take effect at any time after the call, or never. */
  | { readonly status: 'unknown' }
  | { readonly status: 'failed' };

export type CallResult =
  /** The answer of a get. `index` is the ModifyIndex. */
  | { readonly found: false }
  | { readonly found: true; readonly value: string; readonly index?: number }
  /** The answer of a write. False means that cas did not match. */
  | { readonly applied: boolean };
