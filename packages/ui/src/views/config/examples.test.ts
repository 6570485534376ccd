import { parseConfigEntry } from '@lictor/mesh/internal';
import type { ConfigEntryKind } from '@lictor/protocol/internal';
import { expect, it } from 'vitest';
import { exampleEntry, EXAMPLES, FIXED_NAMES } from './examples.ts';

it.each(Object.keys(EXAMPLES) as ConfigEntryKind[])('has an example of %s that the servers accept', (kind) => {
  expect(parseConfigEntry(exampleEntry(kind, FIXED_NAMES[kind] ?? 'api'))).toMatchObject({ Kind: kind });
});
