import { expect, it } from 'vitest';
import { compileFilter } from './compile.ts';
import { filterText } from './filter-text.ts';
import { nodeFilterType } from '../filter-types.ts';

it.each(['', 'web-1.a_b', 'a/b c', '" or Node != "', '\\', '`', 'é😀\n'])('the text %j stays one value of a filter', (text) => {
  const matches = compileFilter(filterText`Meta[${text}] == ${text}`, nodeFilterType);
  expect([text, 'other'].map((value) => matches({ Node: 'a', Meta: { [text]: value } }))).toEqual([true, false]);
});
