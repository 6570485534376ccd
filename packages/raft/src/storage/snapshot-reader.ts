import { RaftError } from '../core/errors.ts';
import type { StoredSnapshot } from '../driver/ports.ts';
import type { SnapshotFiles } from './ports.ts';
import { type Frame, SnapshotDecoder } from './snapshot-format.ts';

/** Called when a snapshot turns out to be damaged that was valid before. */
export type OnDamage = (name: string) => void;

/** Reads the whole snapshot once to verify it. */
export async function openSnapshot(files: SnapshotFiles, name: string, onDamage: OnDamage = () => undefined): Promise<StoredSnapshot> {
  const decoder = new SnapshotDecoder();
  for await (const bytes of files.read(name, 0)) for (const _ of decoder.push(bytes)) continue;
  if (decoder.meta === undefined || !decoder.isComplete) throw new RaftError('corrupt', `the snapshot ${name} is incomplete`);
  if ((await files.sizeOf(name)) !== decoder.verifiedBytes) throw new RaftError('corrupt', `the snapshot ${name} has data after its end`);
  return { meta: decoder.meta, sizeBytes: decoder.verifiedBytes, ...readersOf(files, name, onDamage) };
}

/**
 * Returns the readers of a snapshot file. A read from the beginning verifies the checksums; a read from another offset leaves that to the
 * receiver.
 */
export function readersOf(files: SnapshotFiles, name: string, onDamage: OnDamage): Pick<StoredSnapshot, 'read' | 'state'> {
  return {
    async *read(offset = 0) {
      if (offset > 0) yield* files.read(name, offset);
      else for await (const { frame } of framesOf(files, name, onDamage)) yield frame;
    },
    async *state() {
      for await (const { data } of framesOf(files, name, onDamage)) if (data !== undefined) yield data;
    },
  };
}

async function* framesOf(files: SnapshotFiles, name: string, onDamage: OnDamage): AsyncGenerator<Frame> {
  const decoder = new SnapshotDecoder();
  try {
    for await (const bytes of files.read(name, 0)) yield* decoder.push(bytes);
    if (!decoder.isComplete) throw new RaftError('corrupt', `the snapshot ${name} is incomplete`);
  } catch (thrown) {
    if (thrown instanceof RaftError) onDamage(name);
    throw thrown;
  }
}
