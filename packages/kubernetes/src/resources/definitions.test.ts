import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { Document, isScalar, visit } from 'yaml';
import { createDefinitions, type Definition } from './definitions.ts';
import { ENTERPRISE_KINDS, RESOURCE_KINDS } from './kinds.ts';

const TEMPLATES = new URL('../../../../deploy/helm/lictor/templates/', import.meta.url);

function templateOf(definition: Definition): string {
  const document = new Document(definition, { aliasDuplicateObjects: false });
  // A field of a plain type takes one line.
  visit(document, { Map: (_, map) => void (map.flow = !map.has('name') && map.items.every(({ value }) => isScalar(value))) });
  const labels = '  labels:\n    {{- include "lictor.labels" . | nindent 4 }}\n';
  return [
    '{{- /* Generated from the schemas: LICTOR_REWRITE=1 npm test -- resources/definitions */ -}}\n',
    '{{- if .Values.connectInject.crds.install }}\n',
    document.toString({ lineWidth: 0 }).replace(/^(?=spec:$)/m, labels),
    '{{- end }}\n',
  ].join('');
}

describe('the definitions in the chart', () => {
  it.each(createDefinitions().map((definition) => [definition.spec.names.plural, definition] as const))(
    '%s is current',
    (plural, definition) => {
      const file = new URL(`crds/${plural}.yaml`, TEMPLATES);
      if (process.env['LICTOR_REWRITE'] === '1') {
        mkdirSync(new URL('.', file), { recursive: true });
        writeFileSync(file, templateOf(definition));
      }
      expect(readFileSync(file, 'utf8')).toBe(templateOf(definition));
    },
  );

  it('are all checked by the webhook', () => {
    const rules = readFileSync(new URL('validating-webhooks.yaml', TEMPLATES), 'utf8');
    const listed = Array.from(rules.matchAll(/^ {10}- (\w+)$/gm), ([, plural]) => plural);
    expect(listed).toEqual([...RESOURCE_KINDS, ...ENTERPRISE_KINDS].map(({ plural }) => plural).toSorted());
  });
});
