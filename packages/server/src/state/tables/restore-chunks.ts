import { raftIndex, schema } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';

const { bytes, integer, object, string } = schema;

/** One part of a snapshot that is being restored through the log. */
const restoreChunk = object({
  /** Identifies the restore. A new restore replaces the chunks of an unfinished one. */
  RestoreID: string(),
  Number: integer(),
  Bytes: bytes(),
  ...raftIndex,
});
export type RestoreChunk = schema.Immutable<schema.Infer<typeof restoreChunk>>;

/** Chunks in order. The table is empty unless a restore is in progress. */
export const restoreChunksTable: Table<RestoreChunk> = {
  name: 'restore-chunks',
  schema: restoreChunk,
  key: ({ Number: number }) => String(number).padStart(10, '0'),
  indexes: {},
};
