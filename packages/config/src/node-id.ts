import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorCodeOf, formatUuid, type Random, randomUuid } from '@lictor/base';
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
  const stored = configured === '' ? readStored(file) : undefined;
  if (stored !== undefined) return stored;
  const nodeId = configured || (ofHost ?? randomUuid(random));
  // An agent with a configured ID must start on a full disk too.
  if (existsSync(file) && readFileSync(file, 'utf8') === nodeId) return nodeId;
  mkdirSync(dataDir, { recursive: true, mode: 0o755 });
  writeFileAtomic(file, nodeId, 0o600);
  return nodeId;
}

/** Checks the node's UUID as the next start will. @throws InputError */
export function checkNodeId(configured: string, dataDir: string | null): void {
  if (configured === '' && dataDir !== null) readStored(join(dataDir, 'node-id'));
}

function readStored(file: string): string | undefined {
  try {
    const stored = decodeInputText(readFileSync(file), file).trim().toLowerCase();
    if (UUID.test(stored)) return stored;
    throw new InputError('the node id is invalid: must be a UUID', { file });
  } catch (error) {
    if (errorCodeOf(error) === 'ENOENT') return undefined;
    throw error;
  }
}

/**
 * Derives a node ID from the host, as Consul does: from the first of the board's UUID, which only root can read, the machine's ID and the ID
 * of this boot. Returns undefined on a system that has none of them.
 * @param read returns the text of a file, or an empty text
 */
export function deriveHostNodeId(read: (file: string) => string = readOrEmpty): string | undefined {
  const machineId = read('/etc/machine-id').trim();
  const hostId =
    read('/sys/class/dmi/id/product_uuid').trim() ||
    (machineId.length === 32 ? formatUuid(machineId) : read('/proc/sys/kernel/random/boot_id').trim());
  // The boards of one batch have similar IDs, which the hash spreads.
  return hostId === '' ? undefined : formatUuid(createHash('sha512').update(hostId.toLowerCase()).digest('hex'));
}

function readOrEmpty(file: string): string {
  try {
    return readFileSync(file, 'latin1');
  } catch {
    return '';
  }
}
