import { type Immutable, integer, type ObjectOf, tag } from '../schema/index.ts';

const index = tag({ json: 'always', isSelectable: false }, integer(0));
/** Raft log indexes that the state store sets on every row. */
export const raftIndex = {
  /** The index that created the row. */
  CreateIndex: index,
  /** The index of the last change. Compare-and-set operations compare it. */
  ModifyIndex: index,
};
export type RaftIndex = Immutable<ObjectOf<typeof raftIndex>>;
