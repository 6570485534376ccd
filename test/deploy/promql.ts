/** A series that a target has exposed. */
export interface Series {
  readonly name: string;
  readonly type: string;
  readonly labels: Readonly<Record<string, string>>;
}

const GROUPING = /\bby \(([^)]*)\)/g;
/** A name that is neither a function nor an operator, with its matchers and its range. */
const SELECTOR = /\b(?!(?:and|or)\b)([a-z]\w*)\b(?! *\()(?:\{([^}]*)\})?(\[[^\]]*\])?/gi;
const LABEL = /(\w+)="([^"]*)"/g;

/** Reads Prometheus' text format. @param targetLabels What Prometheus adds to every series of this target */
export function parseExposition(text: string, targetLabels: Series['labels']): Series[] {
  return text.split(/^# TYPE \S+ /m).flatMap((family) =>
    Array.from(family.matchAll(/^(\w+)(?:\{(.*)\})? \S+$/gm), ([, name = '', labels = '']) => ({
      name,
      type: family.slice(0, family.indexOf('\n')),
      labels: { ...parseLabels(labels), ...targetLabels },
    })),
  );
}

/** Says why a query would show nothing or nonsense. It knows the part of PromQL that deploy/ uses: equality matchers, ranges and `by`. */
export function faultsOf(query: string, legend: string, exposed: readonly Series[]): string[] {
  const grouped = [...query.matchAll(GROUPING)].flatMap(([, names = '']) => names.split(/, */));
  const shown = Array.from(legend.matchAll(/\{\{ *(?:\$labels\.)?(\w+) *\}\}/g), ([, name = '']) => name);
  const selectors = [...query.replace(GROUPING, '').matchAll(SELECTOR)];
  if (selectors.length === 0) return [`${query} selects nothing`];
  const faults = selectors.flatMap(([selector, name, matchers = '', range]) => {
    if (/[^, ]/.test(matchers.replace(LABEL, ''))) return [`${selector} has a matcher that this check does not know`];
    const wanted = Object.entries(parseLabels(matchers));
    const found = exposed.filter((series) => series.name === name && wanted.every(([label, value]) => series.labels[label] === value));
    if (found.length === 0) return [`${selector} matches no series`];
    if (found.some(({ type }) => (type === 'gauge') === (range !== undefined))) return [`${selector} is a ${found[0]?.type}`];
    const missing = [...new Set([...grouped, ...shown])].filter((label) => found.some(({ labels }) => !(label in labels)));
    return missing.map((label) => `${selector} has no label ${label}`);
  });
  const lost = /\b(?:sum|min|max)\b/.test(query) ? shown.filter((label) => !grouped.includes(label)) : [];
  return [...faults, ...lost.map((label) => `${query} drops the label ${label}`)];
}

function parseLabels(text: string): Series['labels'] {
  return Object.fromEntries(Array.from(text.matchAll(LABEL), ([, name = '', value = '']) => [name, value]));
}
