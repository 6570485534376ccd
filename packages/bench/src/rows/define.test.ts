import { expect, it } from 'vitest';
import { withScope } from '../targets/scope.ts';
import type { Target } from '../targets/target.ts';
import { shareMeasurement } from './define.ts';

it('a shared measurement runs once for all rows in each round of each target', async () => {
  const measured: string[] = [];
  const read = shareMeasurement((target) => Promise.resolve(measured.push(target.name)));
  const [first, second] = [read((run) => run), read((run) => run * 10)];
  const lictor: Target = { name: 'lictor', label: 'Lictor', command: '' };
  const consul: Target = { name: 'consul', label: 'Consul', command: '' };
  const rounds = [lictor, consul, lictor];
  const settings = { rounds: 1, time: 1, size: 1 };
  const values: number[] = [];
  for (const row of [first, second]) for (const target of rounds) values.push(await withScope(settings, (scope) => row(target, scope)));
  expect(values).toEqual([1, 2, 3, 10, 20, 30]);
  expect(measured).toEqual(['lictor', 'consul', 'lictor']);
});
