import { createHash } from 'node:crypto';
import { posix } from 'node:path';

/** The socket by which a proxy reaches the telemetry collector. Its name is a hash, as in Consul, because such a path has at most 107 bytes. */
export function telemetrySocketPath(folder: string, proxyId: string): string {
  return posix.join(folder, `${createHash('sha1').update(`default_${proxyId}`).digest('base64url')}.sock`);
}
