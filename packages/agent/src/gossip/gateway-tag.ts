import { parseHostPort } from '@lictor/base';
import type { Member } from '@lictor/protocol';

/** Each server lists the mesh gateways of its datacenter in this tag of the WAN pool. */
export const GATEWAY_TAG = 'gateways';

/** The share of the 512 bytes of a member's tags that the other tags leave. */
const MAX_TAG_BYTES = 240;
const MAX_GATEWAYS = 16;

/** Lists as many of the gateways as fit. */
export function encodeGatewayTag(gateways: readonly string[]): string {
  return gateways.reduce((tag, gateway) => {
    const longer = tag === '' ? gateway : `${tag},${gateway}`;
    return Buffer.byteLength(longer) > MAX_TAG_BYTES ? tag : longer;
  }, '');
}

/** The tags of failed servers may be old, so they count only when no living one lists a gateway. */
export function announcedGateways(members: readonly Pick<Member, 'status' | 'tags'>[], datacenter: string): readonly string[] {
  const listedBy = (wanted: Member['status']): readonly string[] =>
    members
      .filter(({ status, tags }) => status === wanted && tags['dc'] === datacenter)
      .flatMap(({ tags }) => tags[GATEWAY_TAG]?.split(',') ?? [])
      .filter((gateway) => parseHostPort(gateway) !== undefined);
  const current = listedBy('alive');
  return [...new Set(current.length > 0 ? current : listedBy('failed'))].slice(0, MAX_GATEWAYS);
}
