import { expect, it } from 'vitest';
import { groupingsOf } from './groupings.ts';

it('proposes subsets from what divides the instances, the version first', () => {
  const instances = Array.from({ length: 10 }, (_, at) => ({
    Tags: at === 0 ? ['http', 'canary'] : ['http', 'stable'],
    Meta: { team: 'shop', pod: `api-${at}`, 'a-zone': at < 5 ? 'A' : 'a', version: at === 0 ? '2.0 "rc"' : '1.9' },
  }));
  expect(groupingsOf(instances).map(({ id, subsets }) => [id, ...subsets.map(({ name, filter }) => `${name}: ${filter}`)])).toEqual([
    [
      'meta.version',
      '1-9: Service.Meta.version == "1.9"',
      String.raw`2-0-rc: Service.Meta.version == "2.0\U00000020\U00000022rc\U00000022"`,
    ],
    ['tags', 'canary: "canary" in Service.Tags', 'stable: "stable" in Service.Tags'],
    ['meta.a-zone', 'a: Service.Meta["a-zone"] == "A"', 'a-2: Service.Meta["a-zone"] == "a"'],
  ]);
});
