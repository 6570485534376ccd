import { describe, expect, it } from 'vitest';
import type { KubeApi } from '../api/kube-api.ts';
import { settingsWith } from '../testing/settings.ts';
import { createResourceAdmission } from './admission.ts';
import type { Resource } from './kinds.ts';

type Spec = NonNullable<Resource['spec']>;

const resource = (kind: string, name: string, spec: Spec = {}, metadata: object = {}): Resource => ({
  kind,
  metadata: { name, namespace: 'a', ...metadata },
  spec,
});
const intentions = (name: string, destination: string, metadata = {}): Resource =>
  resource('ServiceIntentions', name, { destination: { name: destination }, sources: [{ name: 'web', action: 'allow' }] }, metadata);
const peer = (secret: object = {}): Spec => ({ peer: { secret: { name: 't', key: 'data', backend: 'kubernetes', ...secret } } });

async function problemsOf(
  object: Resource,
  existing: Resource[] = [],
  oldObject: Resource | null = null,
  sameName = 'refuse',
): Promise<readonly string[]> {
  const list = (async (type, { fieldSelector } = {}) => {
    const isSelected = ({ metadata }: Resource): boolean => [undefined, `metadata.name=${metadata.name}`].includes(fieldSelector);
    return { items: existing.filter((other) => other.kind === type.kind && isSelected(other)), resourceVersion: '' };
  }) as KubeApi['list'];
  const admission = await createResourceAdmission({ kube: { list }, settings: settingsWith({ connectInject: { sameName } }) })({
    kind: { group: 'consul.hashicorp.com', version: 'v1alpha1', kind: object.kind ?? '' },
    operation: oldObject === null ? 'CREATE' : 'UPDATE',
    namespace: object.metadata.namespace ?? '',
    object,
    oldObject,
  });
  return admission.isAllowed ? [] : admission.problems;
}

describe('the admission of resources', () => {
  it('refuses a second resource for an entry, in any namespace', async () => {
    const other = resource('ServiceDefaults', 'web', {}, { namespace: 'b' });
    expect(await problemsOf(resource('ServiceDefaults', 'web'), [other])).toEqual([
      'metadata.name: the ServiceDefaults b/web already has this name in the mesh',
    ]);
    expect(await problemsOf(intentions('x', 'db'), [intentions('y', 'DB')])).toEqual([
      expect.stringContaining('spec.destination.name: the ServiceIntentions a/y'),
    ]);
  });

  it('tells the services of namespaces apart in the mode suffix', async () => {
    const check = (namespace: string, rivalNamespace: string) => {
      const sources = [{}, { namespace }].map((source) => ({ name: 'web', action: 'allow', ...source }));
      const own = resource('ServiceIntentions', 'x', { destination: { name: 'db' }, sources });
      return problemsOf(own, [intentions('y', 'db', { namespace: rivalNamespace })], null, 'suffix');
    };
    expect(await check('default', 'b')).toEqual([]);
    expect(await check('b', 'a')).toEqual([expect.stringContaining('the ServiceIntentions a/y')]);
    expect(await check('a', 'b')).toEqual([expect.stringContaining('more than once')]);
  });

  it('admits a resource beside itself, beside other entries, and beside one that is being deleted', async () => {
    const terminating = intentions('z', 'db', { deletionTimestamp: '2026-01-01T00:00:00Z' });
    expect(await problemsOf(intentions('x', 'db'), [intentions('x', 'db'), intentions('y', 'api'), terminating])).toEqual([]);
  });

  it('keeps the destination of intentions', async () => {
    expect(await problemsOf(intentions('x', 'api'), [], intentions('x', 'db'))).toEqual([
      expect.stringContaining('spec.destination.name: cannot change from "db"'),
    ]);
  });

  it('checks an update only when the spec has changed', async () => {
    const invalid = resource('ServiceDefaults', 'web', { protocol: 'smtp' });
    expect(await problemsOf(invalid, [], { ...invalid, metadata: { name: 'web', finalizers: ['x'] } })).toEqual([]);
    expect(await problemsOf(invalid, [], resource('ServiceDefaults', 'web'))).toHaveLength(1);
  });

  it('gives a peer one resource of either kind', async () => {
    expect(await problemsOf(resource('PeeringDialer', 'east', peer()))).toEqual([]);
    expect(await problemsOf(resource('PeeringDialer', 'east', peer()), [resource('PeeringAcceptor', 'east', peer())])).toEqual([
      expect.stringContaining('metadata.name: the PeeringAcceptor a/east'),
    ]);
  });

  const external = { node: 'external', address: 'db.example.org', service: { name: 'db', port: 5432 } };
  it.each<[Resource, string[]]>([
    [resource('PeeringAcceptor', 'east', peer({ backend: 'vault', key: '' })), ['spec.peer.secret.key', 'spec.peer.secret.backend']],
    [resource('PeeringAcceptor', 'e.u', peer()), ['metadata.name']],
    [
      resource('PeeringDialer', 'east', peer(), { annotations: { 'consul.hashicorp.com/peering-version': 'v2' } }),
      ['metadata.annotations[consul.hashicorp.com/peering-version]'],
    ],
    [resource('Registration', 'db', external), []],
    [resource('Registration', 'db'), ['spec.node', 'spec.service.name', 'spec.address']],
    [resource('Registration', 'db', { ...external, datacenter: 'dc2', nodeMeta: { 'a b': '' } }), ['spec.datacenter', 'spec.nodeMeta']],
    [
      resource('Registration', 'db', { ...external, check: { definition: { intervalDuration: '5' } } }),
      ['spec.check.definition.intervalDuration'],
    ],
    [resource('SamenessGroup', 'all'), ['kind']],
    [resource('ControlPlaneRequestLimit', 'all'), ['kind']],
  ])('names the fields at fault in %j', async (object, fields) => {
    expect((await problemsOf(object)).map((problem) => problem.split(': ')[0])).toEqual(fields);
  });
});
