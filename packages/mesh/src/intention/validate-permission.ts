import { messageOf } from '@lictor/base';
import { countSet, findMethodsProblem } from '../config-entry/kinds/meta.ts';
import { type FieldPath, invalidField, quote } from '../problems.ts';
import { compileRegex } from '../regex.ts';
import type { IntentionSourceFields } from './entry-schema.ts';

type Permission = IntentionSourceFields['Permissions'][number];
type HttpPermission = NonNullable<Permission['HTTP']>;
type HeaderMatch = HttpPermission['Header'][number];

/** @throws LictorError `rejected`, with Consul's message */
export function validatePermission(permission: Permission, path: FieldPath): void {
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
