import { describe, expect, it } from 'vitest';
import { settingsWith } from '../testing/settings.ts';
import { parseService } from './annotations.ts';

function parse(annotated: Readonly<Record<string, string>>, syncCatalog: object = {}, namespace = 'shop', type = 'ClusterIP') {
  const annotations = Object.fromEntries(Object.entries(annotated).map(([key, text]) => [`consul.hashicorp.com/service-${key}`, text]));
  const spec = {
    type,
    ports: [
      { name: 'http', port: 80 },
      { name: 'admin', port: 81 },
    ],
  };
  return parseService({ metadata: { namespace, name: 'web', annotations }, spec }, settingsWith({ syncCatalog }));
}

describe('the annotations of a Service', () => {
  const defaults = { name: 'web-shop', tags: ['k8s'], meta: { 'port-http': '80', 'port-admin': '81' } };

  it('have the defaults of consul-k8s, and the sync is off', () => {
    expect(parse({})).toEqual({ options: defaults, problems: [] });
    expect(settingsWith().syncCatalog.enabled).toBe(false);
  });

  it('set name, port, tags, meta and weight', () => {
    expect(parse({ name: ' store ', port: 'admin', tags: 'a, b\\,c,,', 'meta-team': 'red', weight: '20' }, { consulPrefix: 'k-' })).toEqual(
      {
        options: { name: 'store', port: 'admin', tags: ['k8s', 'a', 'b,c'], meta: { ...defaults.meta, team: 'red' }, weight: 20 },
        problems: [],
      },
    );
    expect(parse({ port: '9000' }, { consulPrefix: 'k-', addK8SNamespaceSuffix: false }).options).toMatchObject({
      name: 'k-web',
      port: 9000,
    });
  });

  it.each([
    [false, { sync: 'false' }, {}, 'shop', 'ClusterIP'],
    [false, {}, { default: false }, 'shop', 'ClusterIP'],
    [true, { sync: 'True' }, { default: false }, 'shop', 'ClusterIP'],
    [false, { sync: 'true' }, {}, 'kube-system', 'ClusterIP'],
    [false, { sync: 'true' }, { syncClusterIPServices: false }, 'shop', 'ClusterIP'],
    [true, {}, { syncClusterIPServices: false }, 'shop', 'NodePort'],
  ])('decide on %s for %j with the values %j, in %s and of the type %s', (isCopied, annotations, values, namespace, type) => {
    expect(parse(annotations, values, namespace, type).options !== undefined).toBe(isCopied);
  });

  it.each([
    ['sync', 'yes'],
    ['port', '70000'],
    ['port', 'htp'],
    ['weight', '0'],
    ['meta-a.b', 'x'],
    ['meta-consul-x', 'x'],
    ['meta-long', 'x'.repeat(513)],
  ])('report a wrong %s, which has no effect', (key, text) => {
    expect(parse({ [key]: text })).toEqual({ options: defaults, problems: [expect.stringContaining(`/service-${key}]: `)] });
  });

  it('leave room in the meta for what every instance has', () => {
    const { options, problems } = parse(Object.fromEntries(Array.from({ length: 64 }, (_, at) => [`meta-k${at}`, 'v'])));
    expect([Object.keys(options?.meta ?? {}).length, problems.length]).toEqual([57, 1]);
  });
});
