import { node, nodeService, schema } from '@lictor/protocol/internal';
import { expect, it } from 'vitest';
import { FEATURE_LEVEL } from './features.ts';

it('this version knows the feature level of every field of the catalog, which otherwise would never be stored', () => {
  const fields = [node, nodeService].flatMap((row) => {
    const type = schema.typeOf(row);
    return type.kind === 'object' ? Object.entries(type.fields) : [];
  });
  expect(fields.length).toBeGreaterThan(20);
  expect(fields.filter(([, { since = 0 }]) => since > FEATURE_LEVEL).map(([name]) => name)).toEqual([]);
});
