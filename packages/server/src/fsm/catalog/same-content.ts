import { sameFields } from '@lictor/base';

const RAFT_INDEXES = ['CreateIndex', 'ModifyIndex'];

/**
 * Whether two rows are equal apart from their Raft indexes. A write that changes nothing must not advance ModifyIndex, or each catalog sync
 * would wake every blocking query.
 */
export function sameContent(left: object, right: object): boolean {
  return sameFields(left, right, RAFT_INDEXES);
}
