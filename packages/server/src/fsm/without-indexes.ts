import type { raftIndex } from '@lictor/protocol/internal';

type Indexes = typeof raftIndex;

/** The fields of a row as commands carry it: without its Raft indexes, which the state store sets. */
export function withoutIndexes<F extends Indexes>(row: { readonly fields: F }): Omit<F, keyof Indexes> {
  const { CreateIndex: _created, ModifyIndex: _modified, ...fields } = row.fields;
  return fields;
}
