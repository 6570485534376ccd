import { assert, describe, expect, it } from 'vitest';
import { releaseLabels } from '../common/names.ts';
import { settingsWith } from '../testing/settings.ts';
import { externalNamesOf, isExternalCopy } from './to-kubernetes.ts';

describe('the copies in Kubernetes', () => {
  const settings = settingsWith({ syncCatalog: { k8sPrefix: 'vm-' } });
  const copy = externalNamesOf({ DB: ['primary'] }, settings).services.get('vm-db');

  it("point to the catalog's name, belong to the release, and are not copied back", () => {
    const labels = { ...releaseLabels(settings), consul: 'true' };
    expect(copy).toEqual({
      metadata: { namespace: 'lictor', name: 'vm-db', labels, annotations: { 'consul.hashicorp.com/service-sync': 'false' } },
      spec: { type: 'ExternalName', externalName: 'db.service.consul' },
    });
  });

  it('leave out what came from Kubernetes, and names that it would refuse', () => {
    const invalid = ['my_db', 'a.b', '-a', 'x'.repeat(61)];
    const names = externalNamesOf({ web: ['k8s'], '1st': [], ...Object.fromEntries(invalid.map((name) => [name, []])) }, settings);
    expect([[...names.services.keys()], [...names.invalid]]).toEqual([['vm-1st'], invalid]);
    expect(externalNamesOf({ '1st': [] }, settingsWith()).invalid).toContain('1st');
  });

  it('are told from the Services of people, of gateways and of other releases', () => {
    assert(copy !== undefined);
    const labelled = (labels: Readonly<Record<string, string>>) => ({ ...copy, metadata: { name: 'vm-db', labels } });
    const others = [labelled({ consul: 'true' }), labelled(releaseLabels(settings)), { ...copy, spec: { type: 'ClusterIP' } }];
    expect([copy, ...others].map((service) => isExternalCopy(service, settings))).toEqual([true, false, false, false]);
    expect(isExternalCopy(copy, settingsWith({ release: { name: 'other' } }))).toBe(false);
  });
});
