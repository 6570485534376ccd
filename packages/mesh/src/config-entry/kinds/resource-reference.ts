import type { schema } from '@lictor/protocol/internal';
import { kept, list, object, opaque, string } from '../../fields.ts';
import { quote, rejectedAt } from '../../problems.ts';

export const resourceReference = object({ Kind: kept(string()), Name: kept(string()), SectionName: kept(string()) });
export type ResourceReference = schema.Infer<typeof resourceReference>;

/** The leader sets the status; values from clients are ignored. */
export const status = object({ Conditions: kept(list(opaque())) });

/** @throws LictorError `rejected` for parents that are not gateways or are listed twice */
export function validateParents(parents: readonly ResourceReference[]): void {
  const seen = new Set<string>();
  for (const parent of parents) {
    if (parent.Kind !== 'api-gateway')
      throw rejectedAt(['Parents'], `unsupported parent kind: ${quote(parent.Kind)}, must be 'api-gateway'`);
    const key = JSON.stringify([parent.Name, parent.SectionName]);
    if (seen.has(key)) throw rejectedAt(['Parents'], 'route parents must be unique');
    seen.add(key);
  }
}

export function normaliseParents(parents: readonly ResourceReference[]): void {
  for (const parent of parents) if (parent.Kind === '') parent.Kind = 'api-gateway';
}
