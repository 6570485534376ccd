import { filterText } from '@lictor/mesh/browser/internal';
import type { NodeService } from '@lictor/protocol/internal';

/** A key with more values, such as the name of a pod, tells instances apart and not versions. */
const MAX_GROUPS = 8;
const MAX_NAME_LENGTH = 63;
/** The keys that a selector can name without quoting, and the ones that usually hold a version. */
const PLAIN_KEY = /^[a-z]\w*$/i;
const VERSION_KEY = /version|release|track|variant|colou?r/i;

export interface ProposedSubset {
  readonly name: string;
  readonly filter: string;
}

/** One way to divide a service's instances into subsets. */
interface Grouping {
  /** `tags`, or `meta.KEY`. */
  readonly id: string;
  readonly label: string;
  readonly subsets: readonly ProposedSubset[];
}

/** Finds the keys of metadata and the tags in which the instances differ. Those that look like a version come first. */
export function groupingsOf(instances: readonly Pick<NodeService, 'Meta' | 'Tags'>[]): Grouping[] {
  const keys = [...new Set(instances.flatMap(({ Meta }) => Object.keys(Meta ?? {})))].sort();
  const byMeta = (key: string): Grouping => {
    const values = instances.map(({ Meta }) => (Meta && Object.hasOwn(Meta, key) ? [Meta[key]!] : []));
    const selector = PLAIN_KEY.test(key) ? `Service.Meta.${key}` : filterText`Service.Meta[${key}]`;
    return { id: `meta.${key}`, label: `Metadata: ${key}`, subsets: subsetsOf(values, (value) => selector + filterText` == ${value}`) };
  };
  const tags = instances.map(({ Tags }) => Tags ?? []);
  const byTags = { id: 'tags', label: 'Tags', subsets: subsetsOf(tags, (tag) => filterText`${tag} in Service.Tags`) };
  return [
    ...keys.filter((key) => VERSION_KEY.test(key)).map(byMeta),
    byTags,
    ...keys.filter((key) => !VERSION_KEY.test(key)).map(byMeta),
  ].filter(({ subsets }) => subsets.length > 1 && subsets.length <= MAX_GROUPS);
}

/** @param values the values of each instance. One that all of them have divides nothing. */
function subsetsOf(values: readonly (readonly string[])[], filterOf: (value: string) => string): ProposedSubset[] {
  const dividing = [...new Set(values.flat())].filter((value) => !values.every((own) => own.includes(value))).sort();
  const names = new Set<string>();
  return dividing.map((value) => {
    const wanted = subsetName(value);
    let name = wanted;
    for (let suffix = 2; names.has(name); suffix++) name = `${wanted}-${suffix}`;
    names.add(name);
    return { name, filter: filterOf(value) };
  });
}

/** A subset's name is a DNS label. Room is left for a suffix. */
function subsetName(value: string): string {
  const label = value.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-');
  return label.slice(0, MAX_NAME_LENGTH - 4).replaceAll(/^-|-$/g, '') || 'unnamed';
}
