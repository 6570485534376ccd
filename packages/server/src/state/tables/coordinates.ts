import { nodeCoordinate, raftIndex, schema } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';
import { compositeKey } from './keys.ts';

const coordinateRow = schema.object({ ...nodeCoordinate.fields, ...raftIndex });
export type CoordinateRow = Readonly<schema.Infer<typeof coordinateRow>>;

/** Network coordinates by (node, segment). */
export const coordinatesTable: Table<CoordinateRow> = {
  name: 'coordinates',
  schema: coordinateRow,
  key: (row) => coordinateKey(row.Node, row.Segment),
  indexes: {},
};

export function coordinateKey(node: string, segment: string): string {
  return compositeKey(node, segment);
}
