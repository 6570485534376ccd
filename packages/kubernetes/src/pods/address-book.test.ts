import { describe, expect, it } from 'vitest';
import { AddressBook } from './address-book.ts';

const offer = (name: string) => ({ name, address: '10.96.0.1', isNamesake: name === 'web' });

describe('the address book', () => {
  it('keeps an address until its last pod or resource has gone', () => {
    const book = new AddressBook();
    const web = [offer('web')];
    expect([book.replace(web, []), book.replace(web, []), book.replace(web, web), book.replace([], web)]).toEqual([['web'], [], [], []]);
    expect(book.addressesOf('web')).toEqual(['10.96.0.1']);
    expect([book.replace([], web), [...book.names()]]).toEqual([['web'], []]);
  });

  it('gives an address to one service, and first to the one with the name of its Service', () => {
    const book = new AddressBook();
    const counts = () => ['a', 'b', 'web'].map((name) => book.addressesOf(name).length);
    book.replace([offer('b'), offer('a')], []);
    expect(counts()).toEqual([1, 0, 0]);
    expect(book.replace([offer('web')], [])).toContain('a');
    expect(counts()).toEqual([0, 0, 1]);
  });
});
