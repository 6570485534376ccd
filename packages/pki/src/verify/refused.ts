import type { PeerRefusalCode, RefusedPeer } from './types.ts';

export function refused(code: PeerRefusalCode, reason: string): RefusedPeer {
  return { ok: false, code, reason };
}
