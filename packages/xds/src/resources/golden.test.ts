import { auditWarnings } from '@lictor/mesh/internal';
import { describe, expect, it } from 'vitest';
import { buildResources } from '../build.ts';
import { decodeMessage, encodeMessage, RESOURCE_TYPES, type ResourceKind, type Resources } from '../proto/index.ts';
import {
  type Placeholders,
  printResources,
  readGolden,
  readScenario,
  readSnapshot,
  SCENARIO_NAMES,
  writeGolden,
} from '../testing/scenarios.ts';

const PLACEHOLDERS: Placeholders = {
  ports: Array.from({ length: 10 }, (_, at) => 23_450 + at),
  folder: '/etc/scenario',
  peerClusterId: '99999999-8888-7777-6666-555555555555',
};

/** Encodes and decodes each resource, which checks it against its type, orders its fields and drops those with default values. */
function asReceived(resources: Resources): Resources {
  const kinds = Object.entries(RESOURCE_TYPES).map(([kind, type]) => [
    kind,
    resources[kind as ResourceKind]?.map((resource) => decodeMessage(type, encodeMessage(type, resource))),
  ]);
  return { ...resources, ...(Object.fromEntries(kinds) as Partial<Resources>) };
}

// `LICTOR_REWRITE=1` writes the golden files. test/envoy/golden.long.test.ts writes the snapshots, and gives the resources to real Envoy.
describe('the resources of a stored snapshot equal their golden files', () => {
  it.each(SCENARIO_NAMES)('%s', (name) => {
    const snapshot = readSnapshot(name, PLACEHOLDERS);
    const resources = buildResources(snapshot, { envoyVersion: '1.40.0', discoversFilters: true });
    const printed = printResources(asReceived(resources), PLACEHOLDERS);
    if (process.env['LICTOR_REWRITE'] === '1') writeGolden(name, printed);
    expect(printed).toEqual(readGolden(name));
    const warnings = [...resources.warnings, ...auditWarnings(snapshot), ...(snapshot.Gateway?.Problems ?? [])];
    expect(warnings).toEqual(readScenario(name, PLACEHOLDERS).warnings ?? []);
  });
});
