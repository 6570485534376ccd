import type { Member } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { announcedGateways, encodeGatewayTag } from './federation.ts';

const server = (status: Member['status'], gateways: string, dc = 'dc2') => ({ status, tags: { dc, gateways } });

describe('the gateways of a datacenter', () => {
  it('are the valid addresses that its living servers list', () => {
    const members = [server('alive', 'a:1,b'), server('alive', 'a:1,[::1]:2'), server('failed', 'c:3'), server('alive', 'd:4', 'dc3')];
    expect(announcedGateways(members, 'dc2')).toEqual(['a:1', '[::1]:2']);
  });

  it('are those of its failed servers when there are no others', () => {
    expect(announcedGateways([server('alive', ''), server('failed', 'c:3'), server('left', 'd:4')], 'dc2')).toEqual(['c:3']);
  });

  it('are left out when they do not fit into the tag', () => {
    const many = Array.from({ length: 30 }, (_, at) => `192.168.100.${100 + at}:18443`);
    expect(encodeGatewayTag([`${'a'.repeat(250)}:1`, ...many]).split(',')).toEqual(many.slice(0, 10));
  });
});
