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

// This file imports no schema, because every command loads it through the SDK.

/** There is one namespace and one partition, as in Consul's community edition. The name appears only in SPIFFE ids and some API answers. */
export const DEFAULT_NAMESPACE = 'default';

/** The wildcard name, which matches all services. */
export const WILDCARD = '*';
