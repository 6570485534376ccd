import { globSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { listKnownMetrics } from './catalog.ts';

const REFERENCE = new URL('../../../../docs/reference/metrics.md', import.meta.url);
const SOURCES = new URL('../../../', import.meta.url);
const CALL = /(?:setGauge|incrCounter|addSample)\(\s*'([\w.-]+)'/g;
/** Metrics whose names the code builds from parts. */
const COMPUTED = ['cache.hit', 'cache.miss', 'dns.domain_query', 'dns.ptr_query'];

function documented(): string[] {
  const table = readFileSync(REFERENCE, 'utf8').split('## Agent metrics')[1]?.split('## ')[0] ?? '';
  return [...table.matchAll(/^\| `([^`]+)` \|/gm)].map(([, name]) => name ?? '');
}

function measured(): string[] {
  const files = globSync('{api,client-agent}/src/**/*.ts', { cwd: SOURCES }).filter((file) => !/\.test\.ts$|\btesting\b/.test(file));
  const names = files.flatMap((file) => [...readFileSync(new URL(file, SOURCES), 'utf8').matchAll(CALL)].map(([, name]) => name ?? ''));
  return [...new Set([...names, ...COMPUTED])];
}

describe('docs/reference/metrics.md', () => {
  it('lists exactly the metrics of the agent', () => {
    expect(documented().toSorted()).toEqual(measured().toSorted());
  });

  it('lists exactly the metrics of the catalog, with their types', () => {
    const rows = [...readFileSync(REFERENCE, 'utf8').matchAll(/^\| (`[^|]+`) \| (counter|gauge|sample) \|/gm)];
    const listed = rows.flatMap(([, cell = '', type]) => [...cell.matchAll(/`([^`]+)`/g)].map(([, name]) => `${name} ${type}`));
    const known = listKnownMetrics(true, ['lan']).map(
      ({ name, kind }) => `${name} ${kind === 'counter' || kind === 'sample' ? kind : 'gauge'}`,
    );
    expect(known.toSorted()).toEqual(listed.toSorted());
  });
});
