import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { CHART, permissionsOfParts } from './support/chart.ts';
import { settingTypes, valuesSchema } from './support/values-schema.ts';

const read = (file: string): string => readFileSync(join(CHART, file), 'utf8');
const DEFAULTS = parse(read('values.yaml')) as Record<string, unknown>;
const CONSUL_VALUES = Object.values((parse(read('files/consul-values.yaml')) as { reasons: Record<string, string[]> }).reasons).flat();

function hasDefault(path: string): boolean {
  return path.split('.').reduce<unknown>((value, key) => (value as Record<string, unknown> | null)?.[key], DEFAULTS) !== undefined;
}

function expectGenerated(file: string, content: object, text: string): void {
  if (process.env['LICTOR_REWRITE'] === '1') writeFileSync(join(CHART, file), text);
  expect(parse(read(file)), 'LICTOR_REWRITE=1 writes this file').toEqual(content);
}

describe('the chart', () => {
  it('has the schema that its defaults and the settings give', () => {
    const schema = valuesSchema(DEFAULTS, CONSUL_VALUES);
    expectGenerated('values.schema.json', schema, `${JSON.stringify(schema, null, 2)}\n`);
  });

  it('has the permissions that the parts state', async () => {
    const parts = await permissionsOfParts();
    const head = '# test/kubernetes/chart.test.ts writes this file from packages/kubernetes/src/*/permissions.ts.\n';
    expectGenerated('files/permissions.yaml', parts, head + stringify(parts, { aliasDuplicateObjects: false }));
  });

  it('has a default for every setting', () => {
    expect([...settingTypes().keys()].filter((path) => !path.startsWith('release.') && !hasDefault(path))).toEqual([]);
  });

  it("refuses none of its own values as one of Consul's chart", () => {
    expect(CONSUL_VALUES.filter(hasDefault)).toEqual([]);
  });

  it('has the version of the command', () => {
    const { version } = JSON.parse(read('../../../packages/cli/package.json')) as { version: string };
    expect(parse(read('Chart.yaml'))).toMatchObject({ version, appVersion: version });
  });
});
