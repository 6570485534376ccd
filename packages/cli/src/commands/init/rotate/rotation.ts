import { parseInputJson, schema } from '@lictor/protocol/internal';
import { decodeInput } from '../../../framework/decode-input.ts';
import { type Io, print } from '../../../framework/io.ts';
import type { IssueDeps } from '../certificates.ts';
import { type ClusterNode, OPERATOR } from '../cluster.ts';
import type { ClusterFolder } from '../folder.ts';
import type { OpenCluster } from '../shared.ts';

export interface RotationContext extends OpenCluster {
  readonly deps: IssueDeps;
}

/** A node that would be cut off if the rotation went on. */
export interface Obstacle {
  readonly node: string;
  /** The rest of a sentence that begins with the node's name. */
  readonly reason: string;
}

/** A change must be safe to repeat, because a run can be interrupted before it has recorded its progress. */
export type Stage =
  | { readonly kind: 'change'; readonly summary: string; apply(material: string): Promise<void> }
  | { readonly kind: 'wait'; findObstacles(material: string): Promise<readonly Obstacle[]> };

export interface Rotation {
  /** The nodes whose files change. */
  readonly nodes: readonly ClusterNode[];
  /** Whether running agents get the secret without the files, so that no stage waits for them to be installed. */
  readonly endsBeforeInstall?: true;
  /** Returns the text that all stages and attempts share through the journal: the new secret, or the fingerprints of the old tokens. */
  readonly createMaterial?: () => Promise<string>;
  /** Journals refer to stages by position, so a later version must keep the positions. */
  readonly stages: readonly Stage[];
}

interface Run {
  readonly folder: ClusterFolder;
  readonly io: Io;
  /** Whether a resumed rotation is followed by a new one, because its secret existed at the time of a leak. */
  readonly isForced: boolean;
  /** Returns the obstacles of a waiting stage that count. */
  readonly check: (findObstacles: () => Promise<readonly Obstacle[]>) => Promise<readonly Obstacle[]>;
}

const journalFile = schema.object({ stagesDone: schema.integer(0), material: schema.string() });

/**
 * Begins or resumes a rotation. Its journal is a file in the operator's folder, which exists until the last stage is done.
 * @returns what the rotation waits for, or nothing when it is complete
 */
export async function advanceRotation(id: string, rotation: Rotation, run: Run): Promise<readonly Obstacle[]> {
  const { folder, io, check, isForced } = run;
  const file = `rotating-${id}.json`;
  const isResumed = folder.has(OPERATOR, file);
  if (isResumed) print(io, 'Continuing the rotation that is under way.');
  const { stagesDone, material } = isResumed
    ? decodeInput(journalFile, parseInputJson(folder.read(OPERATOR, file), folder.pathOf(OPERATOR, file)), io)
    : { stagesDone: 0, material: (await rotation.createMaterial?.()) ?? '' };
  for (const [position, stage] of rotation.stages.entries().drop(stagesDone)) {
    folder.write(OPERATOR, file, `${JSON.stringify({ stagesDone: position, material })}\n`);
    if (stage.kind === 'change') {
      await stage.apply(material);
      print(io, stage.summary);
    } else {
      const obstacles = await check(() => stage.findObstacles(material));
      if (obstacles.length > 0) return obstacles;
    }
  }
  folder.remove(OPERATOR, file);
  if (!isResumed || !isForced) return [];
  print(io, 'Rotating once more, because the secret of that rotation may have leaked too.');
  return advanceRotation(id, rotation, run);
}
