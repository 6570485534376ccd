import { type AutopilotConfiguration, autopilotConfiguration, raftIndex, schema } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';

const { bytes, integer, object, string } = schema;

/** Metadata about the cluster, by name. */
const systemMetadata = object({ Key: string(), Value: string(), ...raftIndex });
export type SystemMetadata = schema.Immutable<schema.Infer<typeof systemMetadata>>;

export const systemMetadataTable: Table<SystemMetadata> = {
  name: 'system-metadata',
  schema: systemMetadata,
  key: (row) => row.Key,
  indexes: {},
};

/** Autopilot's configuration: one row. */
export const autopilotTable: Table<AutopilotConfiguration> = {
  name: 'autopilot',
  schema: autopilotConfiguration,
  key: () => AUTOPILOT_KEY,
  indexes: {},
};
export const AUTOPILOT_KEY = 'config';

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
