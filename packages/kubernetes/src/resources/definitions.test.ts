import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { expectInChart, TEMPLATES } from '../testing/definitions.ts';
import { createDefinitions } from './definitions.ts';
import { ENTERPRISE_KINDS, RESOURCE_KINDS } from './kinds.ts';

describe('the definitions in the chart', () => {
  it.each(createDefinitions().map((definition) => [definition.spec.names.plural, definition] as const))('%s is current', (_, definition) =>
    expectInChart(definition),
  );

  it('are all checked by the webhook', () => {
    const rules = readFileSync(new URL('validating-webhooks.yaml', TEMPLATES), 'utf8');
    const listed = Array.from(rules.matchAll(/^ {10}- (\w+)$/gm), ([, plural]) => plural);
    expect(listed).toEqual([...RESOURCE_KINDS, ...ENTERPRISE_KINDS].map(({ plural }) => plural).toSorted());
  });
});
