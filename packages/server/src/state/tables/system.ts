import { raftIndex, schema } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';

const { object, string } = schema;

/** Metadata about the cluster, by name. */
const systemMetadata = object({ Key: string(), Value: string(), ...raftIndex });
export type SystemMetadata = schema.Immutable<schema.Infer<typeof systemMetadata>>;

export const systemMetadataTable: Table<SystemMetadata> = {
  name: 'system-metadata',
  schema: systemMetadata,
  key: (row) => row.Key,
  indexes: {},
};
