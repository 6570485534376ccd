import { schema } from '@lictor/protocol';
import { aclObservation, raftIndex } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';
import { rowKey } from './keys.ts';

const { boolean, list, object, string } = schema;

const learningMode = object({ AccessorID: string(), IsLearning: boolean(), ...raftIndex });
export type LearningMode = schema.Immutable<schema.Infer<typeof learningMode>>;

/** Tokens are resolved with this row, so a write of it makes every agent and every blocked query report its permissions again. */
export const aclLearningModesTable: Table<LearningMode> = {
  name: 'acl-learning-modes',
  schema: learningMode,
  key: (row) => rowKey(row.AccessorID),
  indexes: {},
};

const observationRecord = object({ AccessorID: string(), Observations: list(aclObservation), IsTruncated: boolean(), ...raftIndex });
export type ObservationRecord = schema.Immutable<schema.Infer<typeof observationRecord>>;

/** What each token was asked for in this datacenter, in learning mode or in log-only mode. */
export const aclObservationsTable: Table<ObservationRecord> = {
  name: 'acl-observations',
  schema: observationRecord,
  key: (row) => rowKey(row.AccessorID),
  indexes: {},
};
