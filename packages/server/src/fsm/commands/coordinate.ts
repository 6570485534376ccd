import { sameValue } from '@lictor/base';
import { type NodeCoordinate, nodeCoordinate, schema } from '@lictor/protocol/internal';
import { coordinateKey, coordinatesTable } from '../../state/tables/coordinates.ts';
import { nodeKey, nodesTable } from '../../state/tables/nodes.ts';
import type { StateTxn } from '../../state/types.ts';
import { isName } from '../catalog/guards.ts';
import type { CommandHandlers } from '../types.ts';
import { nonThrowingHandler } from './non-throwing-handler.ts';

export const COORDINATE_BATCH_UPDATE = 'coordinate.batch-update';

export interface CoordinateBatchBody {
  readonly updates: readonly NodeCoordinate[];
}

export const coordinateCommands = {
  [COORDINATE_BATCH_UPDATE]: nonThrowingHandler(COORDINATE_BATCH_UPDATE, isBatchBody, applyBatch),
} satisfies CommandHandlers;

/** Skips nodes that were removed in the meantime: a coordinate must not outlive its node. */
function applyBatch(txn: StateTxn, { updates }: CoordinateBatchBody): null {
  for (const { Node: name, Segment: segment, Coord: coord } of updates) {
    const node = txn.get(nodesTable, nodeKey(name));
    if (node === undefined) continue;
    const existing = txn.get(coordinatesTable, coordinateKey(name, segment));
    if (existing !== undefined && sameValue(existing.Coord, coord)) continue;
    txn.put(coordinatesTable, { Node: node.Node, Segment: segment, Coord: coord, CreateIndex: 0, ModifyIndex: 0 });
  }
  return null;
}

const hasUpdates = schema.guard(schema.object({ updates: schema.list(nodeCoordinate) }));

function isBatchBody(value: unknown): value is CoordinateBatchBody {
  return hasUpdates(value) && value.updates.every((update) => isName(update.Node) && isName(update.Segment));
}
