import { describe, expect, it } from 'vitest';
import { VirtualIpIndex } from './virtual-ip-index.ts';

const offer = (name: string) => ({ name, address: '10.96.0.1', isNamesake: name === 'web' });

describe('the address book', () => {
  it('keeps an address until its last pod or resource has gone', () => {
    const index = new VirtualIpIndex();
    const web = [offer('web')];
    expect([index.replace(web, []), index.replace(web, []), index.replace(web, web), index.replace([], web)]).toEqual([
      ['web'],
      [],
      [],
      [],
    ]);
    expect(index.addressesOf('web')).toEqual(['10.96.0.1']);
    expect([index.replace([], web), [...index.names()]]).toEqual([['web'], []]);
  });

  it('gives an address to one service, and first to the one with the name of its Service', () => {
    const index = new VirtualIpIndex();
    const counts = () => ['a', 'b', 'web'].map((name) => index.addressesOf(name).length);
    index.replace([offer('b'), offer('a')], []);
    expect(counts()).toEqual([1, 0, 0]);
    expect(index.replace([offer('web')], [])).toContain('a');
    expect(counts()).toEqual([0, 0, 1]);
  });
});
