import { parseConfigEntry } from '@lictor/mesh';
import type { ConfigEntryKind } from '@lictor/protocol';
import { expect, it } from 'vitest';
import { EXAMPLES, exampleEntry, FIXED_NAMES } from './examples.ts';

it.each(Object.keys(EXAMPLES) as ConfigEntryKind[])('has an example of %s that the servers accept', (kind) => {
  expect(parseConfigEntry(exampleEntry(kind, FIXED_NAMES[kind] ?? 'api'))).toMatchObject({ Kind: kind });
});
