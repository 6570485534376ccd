import { DEFAULT_NAMESPACE, LictorError } from '@lictor/protocol/internal';

/**
 * Namespaces and partitions other than `default` belong to Consul Enterprise.
 * @throws LictorError `invalid-argument`
 */
export function checkTenancy(fields: { readonly Namespace?: string; readonly Partition?: string }): void {
  if (!isDefaultTenancy(fields.Namespace)) throw refuse('Namespace', 'Namespaces');
  if (!isDefaultTenancy(fields.Partition)) throw refuse('Partition', 'Partitions');
}

export function isDefaultTenancy(value: string | undefined): boolean {
  return value === undefined || value === '' || value.toLowerCase() === DEFAULT_NAMESPACE;
}

/** The error for a field of Consul Enterprise, with the message of Consul's community edition. */
function refuse(field: string, plural: string): LictorError {
  return new LictorError(
    'invalid-argument',
    `Request decode failed: json: unknown field "${field}" - ${plural} are a Consul Enterprise feature`,
  );
}
