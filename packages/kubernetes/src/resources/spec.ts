import { decode, DecodeError, type schema } from '@lictor/protocol/internal';
import type { Resource } from './kinds.ts';
import { camelCase } from './open-api.ts';

/** What a resource asks for, or why it cannot be had. Each problem begins with its field, as the resource spells it. */
export type Reading<T> =
  | { readonly value: T; readonly problems?: undefined }
  | { readonly value?: undefined; readonly problems: readonly string[] };

/** With a source, decoding reports all faults, and in plain words. */
const AS_WRITTEN: schema.DecodeSource = { literalOf: () => undefined };

/** Decodes a spec whose schema has the resource's own names, and checks the result. */
export function readSpec<T>(specSchema: schema.Schema<T>, { spec }: Resource, findProblems: (spec: T) => readonly string[]): Reading<T> {
  try {
    const value = decode(specSchema, spec, { source: AS_WRITTEN });
    const problems = findProblems(value);
    return problems.length === 0 ? { value } : { problems };
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    return { problems: describeFaults(error) };
  }
}

export function describeFaults(error: DecodeError): string[] {
  return [error, ...error.others].map(({ steps, message }) => `${fieldOf(steps)}: ${message}`);
}

/** Converts `['Splits', '1', 'Weight']` to `spec.splits[1].weight`. */
function fieldOf(steps: readonly string[]): string {
  return steps.reduce((field, step) => (/^\d+$/.test(step) ? `${field}[${step}]` : `${field}.${camelCase(step)}`), 'spec');
}

/** Manifests that were written for Consul Enterprise work as long as they name only the default namespace and partition. */
export function findTenancyProblems(field: string, value: unknown): string[] {
  if (value === undefined || value === '' || value === 'default') return [];
  const remedy = field.endsWith('.namespace') ? '. With connectInject.sameName "suffix", a service of this cluster can have one' : '';
  return [`${field}: must be "default" or absent, because namespaces and partitions are features of Consul Enterprise${remedy}`];
}

export function findMissing(fields: Readonly<Record<string, string>>): string[] {
  return Object.entries(fields).flatMap(([field, value]) => (value === '' ? [`${field}: is required`] : []));
}
