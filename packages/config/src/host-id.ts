import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { formatUuid } from '@lictor/base';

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
