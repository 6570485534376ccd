import { ALL_OPTIONS, type Option } from '../options/index.ts';
import type { RawConfig } from './raw.ts';

/** The values of the old top-level option `tls_min_version`. */
export const OLD_TLS_VERSIONS: ReadonlyMap<string, string> = new Map([
  ['tls10', 'TLSv1_0'],
  ['tls11', 'TLSv1_1'],
  ['tls12', 'TLSv1_2'],
  ['tls13', 'TLSv1_3'],
]);

/** Old names that turn another option on. */
export const IMPLIED_OPTIONS: ReadonlyMap<string, string> = new Map([
  ['acl_datacenter', 'acl.enabled'],
  ['acl_replication_token', 'acl.enable_token_replication'],
]);

/**
 * Moves the values of old names to new ones. This happens for each source, as in Consul, so that a new name in the same source takes
 * precedence.
 */
export function translateOldNames(source: RawConfig): { readonly values: RawConfig; readonly warnings: readonly string[] } {
  const values = new Map(source);
  const warnings: string[] = [];
  for (const entry of ALL_OPTIONS as readonly Option[]) {
    if (entry.status !== 'deprecated' || entry.replacedBy === undefined || !values.has(entry.key)) continue;
    const old = values.get(entry.key);
    values.delete(entry.key);
    const current = values.get(entry.replacedBy);
    if (Array.isArray(current) && Array.isArray(old)) values.set(entry.replacedBy, [...(current as unknown[]), ...(old as unknown[])]);
    else if (current === undefined) values.set(entry.replacedBy, translate(entry.key, old));
    applySideEffects(entry.key, values);
    warnings.push(`The '${entry.key}' field is deprecated. Use the '${entry.replacedBy}' field instead.`);
  }
  return { values, warnings };
}

function translate(key: string, value: unknown): unknown {
  return key === 'tls_min_version' && typeof value === 'string' ? (OLD_TLS_VERSIONS.get(value) ?? value) : value;
}

function applySideEffects(key: string, values: Map<string, unknown>): void {
  const implied = IMPLIED_OPTIONS.get(key);
  if (implied !== undefined) values.set(implied, true);
  // The old option never applied to gRPC.
  if (key === 'verify_incoming' && !values.has('tls.grpc.verify_incoming')) values.set('tls.grpc.verify_incoming', false);
}
