/** Drops the leading slash of a key or prefix that a user has written, as Consul does. The SDK would take it as a part of the name. */
export function withoutLeadingSlash(key: string): string {
  return key.replace(/^\//, '');
}
