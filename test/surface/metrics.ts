import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, sourcesOf } from './sources.ts';

const PACKAGES = ['api/src', 'client-agent/src', 'server/src', 'raft/src', 'gossip/src', 'agent/src'];
const ROW = /^\| (`[^|]*`) \| (gauge|counter|sample) \|/gm;
const LITERAL = /'([a-z][\w-]*(?:\.[\w-]+)+)'|`([a-z][\w-]*\.(?:[\w.-]|\$\{[^}]+\})+)`/g;

/** Returns the metrics of agents and sidecars with their kinds, such as `raft.apply counter`. */
export function metricEntries(): string[] {
  return [...agentMetrics(), ...sidecarMetrics()];
}

/** Returns those of the reference page whose names the code makes. Tests beside the code hold that the page lists them all. */
function agentMetrics(): string[] {
  const names = new Set<string>();
  const patterns: RegExp[] = [];
  for (const [, name, template] of PACKAGES.flatMap(sourcesOf).flatMap((text) => [...text.matchAll(LITERAL)])) {
    if (name !== undefined) names.add(name);
    else if (template?.includes('${') === true)
      patterns.push(new RegExp(`^${template.replaceAll('.', '\\.').replaceAll(/\$\{[^}]+\}/g, '\\w+')}$`));
  }
  const page = readFileSync(join(ROOT, 'docs/reference/metrics.md'), 'utf8');
  return [...page.matchAll(ROW)].flatMap(([, cell = '', kind]) =>
    [...cell.matchAll(/`([^`]+)`/g)]
      .map(([, name = '']) => name)
      .filter((name) => names.has(name) || patterns.some((pattern) => pattern.test(name)))
      .map((name) => `${name} ${kind}`),
  );
}

/** Returns the series that Prometheus reads from a sidecar, each for both sides of it where they have one. */
function sidecarMetrics(): string[] {
  return sourcesOf('proxy/src/observe').flatMap((text) => {
    const sides = [...text.matchAll(/sideMetrics\('(\w+)'/g)].map(([, side]) => side);
    const families = [...text.matchAll(/suffix: '(\w+)',\s*type: '(\w+)'/g)];
    const single = [...text.matchAll(/(?:singleMetric\(|name:)\s*'(\w+)',\s*(?:type: )?'(\w+)'/g)];
    return [
      ...families.flatMap(([, suffix, kind]) => sides.map((side) => `lictor_proxy_${side}_${suffix} ${kind}`)),
      ...single.map(([, name, kind]) => `${name} ${kind}`),
    ];
  });
}
