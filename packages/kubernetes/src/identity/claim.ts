import { isIdentityName, SIDECAR_SUFFIX } from '@lictor/mesh/internal';
import type { ServiceKind } from '@lictor/protocol/internal';
import type { Settings } from '../common/settings.ts';

export type GatewayKind = Exclude<ServiceKind, '' | 'connect-proxy'>;

/** A pod's request for a name in the mesh. */
export interface Claim {
  readonly name: string;
  readonly namespace: string;
  /** The name of the pod's ServiceAccount. */
  readonly account: string;
  readonly gateway?: GatewayKind | undefined;
}

/** Returns why no pod may have this name, if that is so. */
export function problemOfName(name: string, { global }: Settings): string | undefined {
  const folded = name.toLowerCase();
  if (folded === 'consul') return 'it is the name of the servers';
  // The identity of a service includes the name with this suffix, so two namespaces would share it.
  if (folded.endsWith(SIDECAR_SUFFIX)) return `names that end in ${SIDECAR_SUFFIX} belong to sidecars`;
  const isValid = isIdentityName(global.acls.manageSystemACLs ? name : folded.replaceAll('.', '-'));
  return isValid ? undefined : 'a name has at most 256 small letters, digits, - and _, and begins and ends with a letter or a digit';
}
