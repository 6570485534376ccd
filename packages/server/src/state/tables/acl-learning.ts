import { aclObservation, raftIndex, schema } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';
import { rowKey } from './keys.ts';

const { boolean, list, object, string } = schema;

const learningMode = object({ AccessorID: string(), IsLearning: boolean(), ...raftIndex });
export type LearningMode = schema.Immutable<schema.Infer<typeof learningMode>>;

/**
 * The learning mode of each token. Resolving a token reads this row, so a write makes every agent and every blocked query resolve the token
 * again and report the permissions that it uses.
 */
export const aclLearningModesTable: Table<LearningMode> = {
  name: 'acl-learning-modes',
  schema: learningMode,
  key: (row) => rowKey(row.AccessorID),
  indexes: {},
};

const observationRecord = object({ AccessorID: string(), Observations: list(aclObservation), IsTruncated: boolean(), ...raftIndex });
export type ObservationRecord = schema.Immutable<schema.Infer<typeof observationRecord>>;

/** The accesses that were recorded for each token in this datacenter, in learning mode or in log-only mode. */
export const aclObservationsTable: Table<ObservationRecord> = {
  name: 'acl-observations',
  schema: observationRecord,
  key: (row) => rowKey(row.AccessorID),
  indexes: {},
};
