import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseWrittenConfigEntry } from '@lictor/mesh/internal';
import { parseHcl } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { ROOT } from '../../support/process.ts';

// The generated reference has placeholders in its examples, which reference.test.ts fills in.
const examples = globSync('docs/**/*.md', { cwd: ROOT, exclude: ['docs/reference/config-entries.md'] }).flatMap((page) => {
  const blocks = readFileSync(join(ROOT, page), 'utf8').matchAll(/^```hcl\n(Kind += "([\w-]+)".*?)^```$/gms);
  return Array.from(blocks, ([, text = '', kind]) => ({ page, kind, text }));
});

describe('an example of a config entry', () => {
  it.each(examples)('in $page is a valid $kind', ({ kind, text }) => {
    const document = parseHcl(text);
    expect(parseWrittenConfigEntry(document.plain, document).Kind).toBe(kind);
  });
});
