import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Random, randomUuid } from '@lictor/base';
import { writeFileAtomic } from '@lictor/base/system';
import { decodeInputText, InputError } from '@lictor/protocol/internal';

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/**
 * The node's UUID: the configured one, or the one stored in data_dir, or a new one, which is stored there. Without data_dir it is new.
 * @param ofHost the new ID. Default: a random one
 * @throws InputError when the stored file is invalid
 */
export function resolveNodeId(configured: string, dataDir: string | null, random: Random, ofHost?: string): string {
  if (dataDir === null) return configured || (ofHost ?? randomUuid(random));
  const file = join(dataDir, 'node-id');
  const kept = configured === '' ? readKept(file) : undefined;
  if (kept !== undefined) return kept;
  const nodeId = configured || (ofHost ?? randomUuid(random));
  // An agent with a configured ID must start on a full disk too.
  if (existsSync(file) && readFileSync(file, 'utf8') === nodeId) return nodeId;
  mkdirSync(dataDir, { recursive: true, mode: 0o755 });
  writeFileAtomic(file, nodeId, 0o600);
  return nodeId;
}

/** Checks the node's UUID as the next start will. @throws InputError */
export function checkNodeId(configured: string, dataDir: string | null): void {
  if (configured === '' && dataDir !== null) readKept(join(dataDir, 'node-id'));
}

function readKept(file: string): string | undefined {
  try {
    const kept = decodeInputText(readFileSync(file), file).trim().toLowerCase();
    if (UUID.test(kept)) return kept;
    throw new InputError('the node id is invalid: must be a UUID', { file });
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw error;
  }
}
