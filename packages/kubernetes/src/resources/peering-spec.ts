import { schema } from '@lictor/protocol/internal';
import { GROUP } from '../common/names.ts';
import type { Resource } from './kinds.ts';
import { findMissing, type Reading, readSpec } from './spec.ts';

const { object, string } = schema;

/** The annotation whose number a user raises to get a new token. */
export const PEERING_VERSION = `${GROUP}/peering-version`;

/** The spec of both an acceptor and a dialer. */
export const peeringSpec = object({ peer: object({ secret: object({ name: string(), key: string(), backend: string() }) }) });

export interface PeeringRequest {
  readonly secret: { readonly name: string; readonly key: string; readonly backend: string };
  readonly version: number | undefined;
}

const PEER_NAME = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/;

export function readPeering(resource: Resource): Reading<PeeringRequest> {
  const { name, annotations } = resource.metadata;
  const version = annotations?.[PEERING_VERSION];
  const { value, problems } = readSpec(peeringSpec, resource, ({ peer: { secret } }) => [
    ...(PEER_NAME.test(name) ? [] : ['metadata.name: must be up to 63 lower-case letters, digits and inner hyphens']),
    ...(version === undefined || /^\d{1,15}$/.test(version) ? [] : [`metadata.annotations[${PEERING_VERSION}]: must be a whole number`]),
    ...findMissing({ 'spec.peer.secret.name': secret.name, 'spec.peer.secret.key': secret.key }),
    ...(secret.backend === 'kubernetes' ? [] : ['spec.peer.secret.backend: must be "kubernetes"']),
  ]);
  if (problems !== undefined) return { problems };
  return { value: { secret: value.peer.secret, version: version === undefined ? undefined : Number(version) } };
}
