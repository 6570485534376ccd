import { MAX_OBSERVATIONS, MAX_OBSERVED_NAME, observationKey } from '@lictor/mesh/internal';
import { aclObservation, type AclResource, schema } from '@lictor/protocol/internal';
import { aclLearningModesTable, aclObservationsTable, type ObservationRecord } from '../../state/tables/acl.ts';
import { rowKey } from '../../state/tables/keys.ts';
import type { StateReader, StateTxn } from '../../state/types.ts';
import { type CommandHandlers, nonThrowingHandler } from '../command.ts';

export const ACL_LEARNING_SET = 'acl.learning.set';
export const ACL_OBSERVE = 'acl.observe';

/** The limit for the total length of the names that a record holds for one kind of resource. */
const MAX_NAMES_LENGTH = 128 * 1024;

const { guard, list, object, oneOf, string } = schema;
const setBody = object({ id: string(), operation: oneOf('start', 'stop', 'clear') });
const observeBody = object({ id: string(), observations: list(aclObservation) });
export type ObserveBody = schema.Immutable<schema.Infer<typeof observeBody>>;

export const aclLearningCommands = {
  [ACL_LEARNING_SET]: nonThrowingHandler(ACL_LEARNING_SET, guard(setBody), (txn, { id, operation }) => {
    txn.put(aclLearningModesTable, { AccessorID: id, IsLearning: operation === 'start', CreateIndex: 0, ModifyIndex: 0 });
    if (operation === 'start') txn.put(aclObservationsTable, emptyRecord(id));
    if (operation === 'clear') txn.remove(aclObservationsTable, rowKey(id));
  }),
  [ACL_OBSERVE]: nonThrowingHandler(ACL_OBSERVE, guard(observeBody), (txn, body) => {
    const record = extendedRecord(txn, body);
    if (record !== undefined) txn.put(aclObservationsTable, record);
  }),
} satisfies CommandHandlers;

/** Returns the token's record with the new observations that fit within its limits, or undefined when the record would not change. */
export function extendedRecord(reader: StateReader, { id, observations }: ObserveBody): ObservationRecord | undefined {
  const known = reader.peek(aclObservationsTable, rowKey(id)) ?? emptyRecord(id);
  const distinct = new Map([...known.Observations, ...observations].map((each) => [observationKey(each), each]));
  // Each kind of resource has its own limits, so that listing all nodes, for example, does not crowd out the keys that the token reads.
  const used = new Map<AclResource, { readonly count: number; readonly length: number }>();
  const kept = [...distinct.values()].filter(({ Resource, Segment }) => {
    const { count, length } = used.get(Resource) ?? { count: 0, length: 0 };
    const fits = count < MAX_OBSERVATIONS && Segment.length <= Math.min(MAX_OBSERVED_NAME, MAX_NAMES_LENGTH - length);
    if (fits) used.set(Resource, { count: count + 1, length: length + Segment.length });
    return fits;
  });
  const IsTruncated = known.IsTruncated || kept.length < distinct.size;
  return kept.length === known.Observations.length && IsTruncated === known.IsTruncated
    ? undefined
    : { ...known, Observations: kept, IsTruncated };
}

/** Removes the learning mode and the recorded observations of a token that is being deleted. */
export function removeLearning(txn: StateTxn, accessorId: string): void {
  txn.remove(aclLearningModesTable, rowKey(accessorId));
  txn.remove(aclObservationsTable, rowKey(accessorId));
}

function emptyRecord(id: string): ObservationRecord {
  return { AccessorID: id, Observations: [], IsTruncated: false, CreateIndex: 0, ModifyIndex: 0 };
}
