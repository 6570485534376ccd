import type { RuntimeConfig } from '@lictor/config/internal';
import type { SnapshotPlan } from '@lictor/server/internal';
import { folderDestination } from './folder.ts';
import { s3Destination } from './s3.ts';

/** The schedule of snapshots that a server's configuration asks for, if any. */
export function snapshotPlanOf({ snapshots }: RuntimeConfig): SnapshotPlan | undefined {
  if (snapshots === undefined) return undefined;
  const { intervalMs, retain, storage } = snapshots;
  return { intervalMs, retain, destination: storage.kind === 'folder' ? folderDestination(storage.path) : s3Destination(storage) };
}
