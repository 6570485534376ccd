import { PkiError } from '../../errors.ts';

/**
 * Returns a path without empty segments, which Vault 2.0 refuses.
 * @param setting names the path's origin in the error
 * @throws PkiError invalid-config for `.` and `..`, which would lead to another endpoint
 */
export function cleanPath(path: string, setting: string): string {
  const segments = path.split('/').filter((segment) => segment !== '');
  if (segments.some((segment) => segment === '.' || segment === '..')) {
    throw new PkiError('invalid-config', `${setting} must not contain "." or ".." as a segment`);
  }
  return segments.join('/');
}
