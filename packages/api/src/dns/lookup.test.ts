import { foldName } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { cutDomain, parseLookup } from './lookup.ts';

describe('names in questions', () => {
  it.each(['Billing', 'İstanbul', 'ΟΔΟΣ', 'Straße'])('%s is looked up as the catalog finds it', (service) => {
    const { labels = [] } = cutDomain(`${service}.SERVICE.consul.`, ['consul']) ?? {};
    expect(parseLookup(labels)).toMatchObject({ kind: 'service', service: foldName(service) });
  });
});
