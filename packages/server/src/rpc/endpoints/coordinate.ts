import { type Coordinate, LictorError, type NodeCoordinate, rejected } from '@lictor/protocol/internal';
import { isName } from '../../fsm/catalog/guards.ts';
import { visible } from '../../queries/acl.ts';
import { coordinatesTable } from '../../state/tables/catalog.ts';
import { keyPrefix } from '../../state/tables/keys.ts';
import type { ReadEndpoints, WriteEndpoints } from '../types.ts';

/** The dimensions of Serf's Vivaldi coordinates. */
const DIMENSIONS = 8;

/** Collects updates and proposes them in batches; implemented in `leader/coordinate-batch.ts`. */
export interface CoordinateSink {
  add(update: NodeCoordinate): void;
}

/** PUT /v1/coordinate/update answers at once. The update reaches the state with the next batch. */
export function createCoordinateWrites(sink: CoordinateSink) {
  return {
    'Coordinate.Update': async ({ Node: node, Segment: segment, Coord: coord }, context) => {
      if (!isFinite(coord)) throw rejected('invalid coordinate');
      if (coord.Vec.length !== DIMENSIONS) throw rejected('incompatible coordinate');
      if (!isName(node) || !isName(segment)) throw new LictorError('invalid-argument', 'Invalid name: control characters are not allowed');
      sink.add({ Node: node, Segment: segment, Coord: coord });
      return { index: context.reader().appliedIndex, value: undefined };
    },
  } satisfies WriteEndpoints;
}

function isFinite(coord: Coordinate): boolean {
  return [...coord.Vec, coord.Error, coord.Adjustment, coord.Height].every((number) => Number.isFinite(number));
}

export const coordinateReads = {
  'Coordinate.ListNodes': (reader, _request, context) =>
    visible(context, [...reader.scan(coordinatesTable)], (row) => context.authorizer.allows('node', row.Node, 'read')),
  'Coordinate.Node': (reader, { node }) => [...reader.scan(coordinatesTable, keyPrefix(node))],
} satisfies ReadEndpoints;
