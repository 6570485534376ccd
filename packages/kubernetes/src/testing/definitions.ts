import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from 'vitest';
import { Document, isScalar, visit } from 'yaml';
import type { Definition } from '../resources/definitions.ts';

export const TEMPLATES = new URL('../../../../deploy/helm/lictor/templates/', import.meta.url);

/** Checks that the chart has the template of a definition. With `LICTOR_REWRITE=1` it writes it first. */
export function expectInChart(definition: Definition): void {
  const file = new URL(`crds/${definition.spec.names.plural}.yaml`, TEMPLATES);
  if (process.env['LICTOR_REWRITE'] === '1') writeFileSync(file, templateOf(definition));
  expect(readFileSync(file, 'utf8')).toBe(templateOf(definition));
}

function templateOf(definition: Definition): string {
  const document = new Document(definition, { aliasDuplicateObjects: false });
  // A field of a plain type takes one line.
  visit(document, { Map: (_, map) => void (map.flow = !map.has('name') && map.items.every(({ value }) => isScalar(value))) });
  const labels = '  labels:\n    {{- include "lictor.labels" . | nindent 4 }}\n';
  return [
    '{{- /* Generated from the schemas: LICTOR_REWRITE=1 npm test -- definitions */ -}}\n',
    '{{- if .Values.connectInject.crds.install }}\n',
    document.toString({ lineWidth: 0 }).replace(/^(?=spec:$)/m, labels),
    '{{- end }}\n',
  ].join('');
}
