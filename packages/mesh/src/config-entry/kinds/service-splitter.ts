import { foldName } from '@lictor/protocol/internal';
import { requireName, validateMeta } from '../../field-rules.ts';
import { commonFields, float, kept, list, object, pointer, string } from '../../fields.ts';
import { quote, rejectedAt } from '../../problems.ts';
import { defineKind } from '../kind.ts';
import { headerModifiers } from './common.ts';

const entrySchema = object({
  ...commonFields,
  Splits: kept(
    list(
      object({
        Weight: kept(float()),
        Service: string(),
        ServiceSubset: string(),
        Namespace: string(),
        Partition: string(),
        RequestHeaders: pointer(headerModifiers),
        ResponseHeaders: pointer(headerModifiers),
      }),
    ),
  ),
});

/** The sum of all weights, in hundredths of a percent. */
const WHOLE = 10_000;

export const serviceSplitter = defineKind({
  kind: 'service-splitter',
  schema: entrySchema,
  normalise: (entry) => {
    for (const split of entry.Splits) split.Weight = scale(split.Weight) / 100;
  },
  validate: (entry) => {
    requireName(entry.Name);
    if (entry.Splits.length === 0) throw rejectedAt(['Splits'], 'no splits configured');
    validateMeta(entry.Meta);
    const seen = new Set<string>();
    for (const split of entry.Splits) {
      const destination = [split.Service || entry.Name, split.ServiceSubset, split.Namespace, split.Partition];
      const names = ['service', 'subset', 'namespace', 'partition'];
      const key = names.map((name, index) => `${name}=${quote(destination[index] ?? '')}`).join(', ');
      if (seen.has(foldName(key))) throw rejectedAt(['Splits'], `split destination occurs more than once: ${key}`);
      seen.add(foldName(key));
    }
    const sum = entry.Splits.reduce((total, split) => total + scale(split.Weight), 0);
    if (sum !== WHOLE)
      throw rejectedAt(['Splits', '*', 'Weight'], `the sum of all split weights must be 100, not ${(sum / 100).toFixed(6)}`);
  },
});

function scale(weight: number): number {
  return Math.round(Math.fround(weight * 100));
}
