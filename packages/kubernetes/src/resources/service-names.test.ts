import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { NameTable } from '../identity/name-table.ts';
import { settingsWith } from '../testing/settings.ts';
import { readEntry } from './entry-spec.ts';
import { ENTRY_KINDS, type Resource } from './kinds.ts';
import { holdEntryName, resolveServiceNames } from './service-names.ts';

const SETTINGS = settingsWith({ connectInject: { sameName: 'suffix' } });

/** Returns a table in which the services `NAMESPACE/NAME` have come in this order. */
function tableOf(...services: readonly string[]): NameTable {
  const names = new NameTable(SETTINGS);
  for (const [namespace = '', name = ''] of services.map((each) => each.split('/')))
    names.hold(namespace, names.meshNameOf(namespace, name));
  return names;
}

/** Resolves a resource `api` of the namespace prod. */
function resolve(kindName: string, spec: NonNullable<Resource['spec']>, names: NameTable) {
  const kind = ENTRY_KINDS.find((each) => each.kind === kindName)!;
  const given = { metadata: { namespace: 'prod', name: kind.fixedName ?? 'api' }, spec };
  holdEntryName(kind, given, names);
  const resolved = resolveServiceNames(kind, given, names);
  return { ...resolved, ...readEntry(kind, resolved.resource, resolved.problems) };
}

function intentions(sources: readonly object[], names: NameTable) {
  const spec = { destination: { name: 'api' }, sources: sources.map((source) => ({ action: 'allow', ...source })) };
  const resolved = resolve('ServiceIntentions', spec, names);
  return { ...resolved, sources: (resolved.value?.['Sources'] ?? []) as readonly { Name: string; Action: string }[] };
}

describe('the table of names', () => {
  it('never gives two namespaces one name, whatever they call their services', () => {
    const word = fc.stringMatching(/^[ab](?:-{1,3}[ab]){0,2}$/);
    fc.assert(
      fc.property(fc.array(fc.tuple(word, word), { minLength: 40 }), (services) => {
        const names = tableOf(...services.map((each) => each.join('/')));
        for (const [namespace, name] of services) expect(names.holders.get(names.meshNameOf(namespace, name))).toBe(namespace);
      }),
    );
  });

  it('keeps a suffix when the plain name becomes free', () => {
    const names = tableOf('staging/api', 'prod/api');
    names.release('api');
    expect([names.meshNameOf('prod', 'api'), names.meshNameOf('test', 'api')]).toEqual(['api--prod', 'api']);
  });
});

describe('the services that a resource names', () => {
  it('are those of the same namespaces in every order of creation', () => {
    const all = ['prod', 'staging', 'tools'].flatMap((namespace) => ['api', 'web', 'job'].map((name) => `${namespace}/${name}`));
    const namespacesAfter = (services: readonly string[]) => {
      const names = tableOf(...services);
      const { value, sources } = intentions([{ name: 'web' }, { name: 'job', namespace: 'tools' }], names);
      return [String(value?.['Name']), ...sources.map(({ Name }) => Name)].map((name) => names.holders.get(name));
    };
    fc.assert(
      fc.property(fc.shuffledSubarray(all), (services) => {
        const [destination, web, job] = namespacesAfter(services);
        expect([destination, web, job]).toEqual(namespacesAfter(services.toSorted()));
        expect([destination, job]).toEqual(['prod', services.includes('tools/job') ? 'tools' : undefined]);
        expect(web === 'prod').toBe(services.includes('prod/web'));
      }),
    );
  });

  it('cannot be taken by a namespace whose pods come after the resource', () => {
    const names = tableOf();
    expect(intentions([{ name: '*' }], names).value).toMatchObject({ Name: 'api' });
    expect(names.meshNameOf('staging', 'api')).toBe('api--staging');
  });

  it.each([
    ['its own', ['staging/web', 'prod/web'], 'web--prod', ''],
    ['one outside of the cluster', [], 'web', ''],
    ['the only one', ['tools/web'], 'web', 'add "namespace: tools"'],
    ['none of two others', ['tools/web', 'staging/web'], 'web--prod', 'staging or tools'],
    ['none that has its own copy of the destination', ['staging/web', 'staging/api'], 'web--prod', 'has no service "web"'],
  ])('are, for a source without a namespace, %s', (_, services, Name, note) => {
    const { sources, notes } = intentions([{ name: 'web' }], tableOf(...services));
    expect([sources, notes.at(-1)]).toEqual([[{ Name, Action: 'allow' }], note ? expect.stringContaining(note) : undefined]);
  });

  it('are all denied when a denial leaves its namespace open', () => {
    const given = [{ name: '*' }, { name: 'web', action: 'deny' }, { name: 'web', namespace: 'c' }];
    const { sources } = intentions(given, tableOf('a/web', 'b/web', 'c/web'));
    expect(sources.filter(({ Action }) => Action === 'deny').map(({ Name }) => Name)).toEqual(['web--prod', 'web', 'web--b']);
  });

  it('are listed once when a source with a namespace and one without mean the same', () => {
    const { sources } = intentions([{ name: 'web' }, { name: 'web', namespace: 'tools', action: 'deny' }], tableOf('tools/web'));
    expect(sources).toEqual([{ Name: 'web', Action: 'deny' }]);
  });

  it('have no wildcard for one namespace', () => {
    expect(intentions([{ name: '*', namespace: 'tools' }], tableOf()).problems).toEqual([expect.stringContaining('all namespaces')]);
  });

  it.each([
    ['ServiceSplitter', { splits: [{ weight: 100, service: 'next' }] }, { Name: 'api--prod', Splits: [{ Service: 'next--prod' }] }],
    ['ServiceRouter', { routes: [{ destination: { namespace: 'staging' } }] }, { Routes: [{ Destination: { Service: 'api' } }] }],
    ['ServiceResolver', { redirect: { service: 'api', peer: 'east' } }, { Redirect: { Service: 'api' } }],
    [
      'ServiceResolver',
      { failover: { '*': { targets: [{ service: 'next' }] } } },
      { Failover: { '*': { Targets: [{ Service: 'next--prod' }] } } },
    ],
    [
      'ServiceIntentions',
      { destination: { name: 'api', namespace: 'staging' }, sources: [{ name: 'api', action: 'allow' }] },
      { Name: 'api', Sources: [{ Name: 'api--prod' }] },
    ],
    [
      'ExportedServices',
      { services: [{ name: 'api', consumers: [{ peer: 'east' }] }] },
      { Name: 'default', Services: [{ Name: 'api--prod' }] },
    ],
    [
      'TerminatingGateway',
      { services: [{ name: 'next' }, { name: 'db', namespace: 'default' }] },
      { Name: 'api', Services: [{ Name: 'next' }, { Name: 'db' }] },
    ],
  ])('are resolved in a %s with %j', (kind, spec, entry) => {
    expect(resolve(kind, spec, tableOf('staging/api', 'staging/next', 'prod/api')).value).toMatchObject(entry);
  });
});
