import { messageOf } from '@lictor/base';
import { WILDCARD } from '@lictor/protocol/internal';
import { countSet, findMethodsProblem, requireName, validateMeta } from '../field-rules.ts';
import { type FieldPath, findMetaProblems, invalidField, META_VALUE_MAX_BYTES, quote, rejectedAt, rejectProblems } from '../problems.ts';
import { compileRegex } from '../regex.ts';
import type { IntentionSourceFields, ServiceIntentions } from './entry-schema.ts';
import { intentionPrecedence } from './precedence.ts';

type Permission = IntentionSourceFields['Permissions'][number];
type HttpPermission = NonNullable<Permission['HTTP']>;
type HeaderMatch = HttpPermission['Header'][number];

/** `legacy` for writes through the API by id, whose sources have an id, times and metadata; `config-entry` for all others. */
export type IntentionWriteMode = 'legacy' | 'config-entry';

type JwtRequirement = NonNullable<ServiceIntentions['JWT']>;

/** A field of a source, and the rest of the sentence about it. */
type SourceProblem = readonly [field: string, detail: string, separator?: string];

const PARTIAL_WILDCARD = "wildcard character '*' cannot be used with partial values";

/**
 * Normalises the sources in place: sets type and precedence, converts methods to upper case, sorts by precedence, and removes legacy fields
 * from writes that may not set them.
 */
export function normaliseSources(entry: ServiceIntentions, mode: IntentionWriteMode): void {
  for (const source of entry.Sources) {
    if (source.Type === '') source.Type = 'consul';
    source.Precedence = intentionPrecedence(source.Name, entry.Name);
    if (mode === 'config-entry') {
      source.LegacyID = '';
      delete source.LegacyCreateTime;
      delete source.LegacyUpdateTime;
    }
    for (const permission of source.Permissions) {
      if (permission.HTTP !== undefined) permission.HTTP.Methods = permission.HTTP.Methods.map((method) => method.toUpperCase());
    }
  }
  entry.Sources = entry.Sources.toSorted((a, b) => b.Precedence - a.Precedence);
}

/** @param nameKey two sources with equal keys are duplicates @throws LictorError `rejected`, with Consul's message */
export function validateIntentionsEntry(
  entry: ServiceIntentions,
  mode: IntentionWriteMode,
  nameKey: (name: string) => string = (name) => name,
): void {
  requireName(entry.Name);
  if (isPartialWildcard(entry.Name)) throw rejectedAt(['Name'], `Name: ${PARTIAL_WILDCARD}`);
  validateJwt(entry.JWT, []);
  if (mode === 'legacy' && Object.keys(entry.Meta).length > 0) throw invalidField(['Meta'], 'must be omitted for legacy intention writes');
  validateMeta(entry.Meta);
  if (entry.Audit && entry.Name === WILDCARD)
    throw invalidField(['Audit'], 'cannot be set for the wildcard destination: set AuditIntentions in the mesh entry');
  // A JWT requirement reaches the proxies with the sources, so without any it would have no effect.
  if (entry.Sources.length === 0 && (!entry.Audit || entry.JWT !== undefined))
    throw rejectedAt(['Sources'], 'At least one source is required');
  const seen = new Set<string>();
  entry.Sources.forEach((source, index) => {
    const problem = findSourceProblem(source, mode) ?? findRuleProblem(source, entry.Name === WILDCARD, mode);
    if (problem !== undefined) throw invalidField(['Sources', index, problem[0]], problem[1], problem[2]);
    source.Permissions.forEach((permission, position) => {
      const path = ['Sources', index, 'Permissions', position];
      validatePermission(permission, path);
      validateJwt(permission.JWT, path);
    });
    const key = `${nameKey(source.Peer)}\0${nameKey(source.Name)}`;
    const peer = source.Peer === '' ? '' : `peer(${quote(source.Peer)}) `;
    if (seen.has(key)) throw invalidField(['Sources', index], `defines ${peer}${quote(source.Name)} more than once`);
    seen.add(key);
  });
}

function findSourceProblem(source: IntentionSourceFields, mode: IntentionWriteMode): SourceProblem | undefined {
  if (source.Name === '') return ['Name', 'is required'];
  if (source.SamenessGroup !== '') return ['SamenessGroup', 'Sameness groups are a Consul Enterprise feature. ', ': '];
  if (isPartialWildcard(source.Name)) return ['Name', PARTIAL_WILDCARD, ': '];
  if (source.Peer.includes(WILDCARD)) return ['Peer', "cannot use wildcard '*' in peer", ': '];
  if (Buffer.byteLength(source.Description) > META_VALUE_MAX_BYTES)
    return ['Description', `exceeds maximum length ${META_VALUE_MAX_BYTES}`];
  return mode === 'legacy' ? findLegacyProblem(source) : findModernProblem(source);
}

function findModernProblem(source: IntentionSourceFields): SourceProblem | undefined {
  if (Object.keys(source.LegacyMeta).length > 0) return ['LegacyMeta', 'must be omitted'];
  if (source.LegacyCreateTime !== undefined) return ['LegacyCreateTime', 'must be omitted'];
  if (source.LegacyUpdateTime !== undefined) return ['LegacyUpdateTime', 'must be omitted'];
  return source.LegacyID === '' ? undefined : ['LegacyID', 'must be omitted'];
}

function findLegacyProblem(source: IntentionSourceFields): SourceProblem | undefined {
  if (source.Peer !== '') return ['Peer', 'cannot be set by legacy intentions'];
  const [meta] = findMetaProblems(source.LegacyMeta);
  if (meta?.detail !== undefined) return ['Meta', meta.detail];
  if (source.LegacyCreateTime === undefined) return ['LegacyCreateTime', 'must be set'];
  if (source.LegacyUpdateTime === undefined) return ['LegacyUpdateTime', 'must be set'];
  return source.LegacyID === '' ? ['LegacyID', 'must be set'] : undefined;
}

function findRuleProblem(source: IntentionSourceFields, isWildDestination: boolean, mode: IntentionWriteMode): SourceProblem | undefined {
  const hasPermissions = source.Permissions.length > 0;
  if ((mode === 'legacy' || !hasPermissions) && source.Action !== 'allow' && source.Action !== 'deny')
    return ['Action', "must be set to 'allow' or 'deny'"];
  if (hasPermissions && source.Action !== '') return ['Action', 'must be omitted if Permissions are specified'];
  if (hasPermissions && isWildDestination) return ['Permissions', 'cannot be specified on intentions with wildcarded destinations'];
  // A proxy of a version without audit mode enforces an audited source, so such a source must not allow anything.
  if (source.Audit && source.Action !== 'deny')
    return ['Audit', "requires the Action 'deny': to try out Permissions, set Audit on the entry"];
  return source.Type === 'consul' ? undefined : ['Type', "must be set to 'consul'"];
}

function isPartialWildcard(name: string): boolean {
  return name !== WILDCARD && name.includes(WILDCARD);
}

function validateJwt(requirement: JwtRequirement | undefined, owner: FieldPath): void {
  const nameless = (requirement?.Providers ?? []).filter((provider) => provider.Name === '');
  rejectProblems(nameless.map(() => ({ path: [...owner, 'JWT', 'Providers'], message: 'JWT provider name is required' })));
}

/** @throws LictorError `rejected`, with Consul's message */
function validatePermission(permission: Permission, path: FieldPath): void {
  if (permission.Action !== 'allow' && permission.Action !== 'deny')
    throw invalidField([...path, 'Action'], "must be set to 'allow' or 'deny'");
  const { HTTP: http } = permission;
  const httpPath = [...path, 'HTTP'];
  if (http === undefined) throw invalidField(httpPath, 'is required');
  const pathParts = validatePaths(http, httpPath);
  http.Header.forEach((header, index) => validateHeader(header, [...httpPath, 'Header', index]));
  const problem = findMethodsProblem(http.Methods);
  if (problem !== undefined) throw invalidField([...httpPath, 'Methods'], problem);
  if (pathParts + http.Header.length + http.Methods.length === 0) throw invalidField(httpPath, 'should not be empty');
}

function validatePaths(http: HttpPermission, httpPath: FieldPath): number {
  for (const field of ['PathExact', 'PathPrefix'] as const) {
    if (http[field] !== '' && !http[field].startsWith('/'))
      throw invalidField([...httpPath, field], `doesn't start with '/': ${quote(http[field])}`);
  }
  const parts = countSet(http.PathExact, http.PathPrefix, http.PathRegex);
  if (parts > 1) throw invalidField(httpPath, 'should only contain at most one of PathExact, PathPrefix, or PathRegex');
  validateRegex(http.PathRegex, [...httpPath, 'PathRegex']);
  return parts;
}

function validateHeader(header: HeaderMatch, path: FieldPath): void {
  if (header.Name === '') throw invalidField(path, 'missing required Name field');
  if (countSet(header.Present, header.Exact, header.Regex, header.Prefix, header.Suffix, header.Contains) !== 1) {
    throw invalidField(path, 'should only contain one of Present, Exact, Prefix, Suffix, Contains, or Regex');
  }
  if (header.IgnoreCase && (header.Present || header.Regex !== '')) {
    throw invalidField(path, 'should set one of Exact, Prefix, Suffix, or Contains when using IgnoreCase');
  }
  validateRegex(header.Regex, [...path, 'Regex']);
}

/** Rejects invalid patterns when the entry is written. In Consul only the proxy detects them; here they would deny all requests. */
function validateRegex(pattern: string, path: FieldPath): void {
  if (pattern === '') return;
  try {
    compileRegex(pattern);
  } catch (error) {
    throw invalidField(path, `is not a valid regular expression: ${messageOf(error)}`);
  }
}
