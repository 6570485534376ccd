import { readFileSync, writeFileSync } from 'node:fs';
import { parseWrittenConfigEntry } from '@lictor/mesh/internal';
import { createTestCa } from '@lictor/pki/testing';
import { CONFIG_ENTRY_KINDS, parseHcl } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { descriptionsOf, typesOf } from './catalog.ts';
import { formatExample, formatReference } from './format.ts';

const PAGE = new URL('../../../docs/reference/config-entries.md', import.meta.url);
const MARKER = '<!-- Generated from here on. -->';

const ca = await createTestCa();
const { certPem, keyPem } = await ca.issue(ca.serviceId('site'));

describe('docs/reference/config-entries.md', () => {
  it.each(CONFIG_ENTRY_KINDS)('describes every field of %s, and no other', (kind) => {
    const [types, descriptions] = [typesOf(kind), descriptionsOf(kind)];
    const missing = [...types.keys()].filter((path) => types.get(path)?.kind !== 'object' && !descriptions.has(path));
    const unknown = [...descriptions.keys()].filter((path) => !types.has(path));
    expect({ missing, unknown }).toEqual({ missing: [], unknown: [] });
  });

  it.each(CONFIG_ENTRY_KINDS.filter((kind) => kind !== 'bound-api-gateway'))('has a valid example of %s', (kind) => {
    const text = formatExample(kind).replace('(the content of site.pem)', certPem).replace('(the content of site-key.pem)', keyPem);
    const document = parseHcl(text);
    expect(parseWrittenConfigEntry(document.plain, document).Kind).toBe(kind);
  });

  it('is what LICTOR_REWRITE=1 generates from the schemas and descriptions', () => {
    const [head] = readFileSync(PAGE, 'utf8').split(MARKER);
    const page = `${head}${MARKER}\n\n${formatReference()}\n`;
    if (process.env['LICTOR_REWRITE'] === '1') writeFileSync(PAGE, page);
    expect(readFileSync(PAGE, 'utf8')).toBe(page);
  });
});
