import { findMetaProblems, quote, rejectedAt, rejectProblems } from './problems.ts';

/** @throws LictorError `rejected` when an entry's metadata exceeds the limits */
export function validateMeta(meta: Readonly<Record<string, string>>): void {
  rejectProblems(findMetaProblems(meta));
}

/** @throws LictorError `rejected` */
export function requireName(name: string): void {
  if (name === '') throw rejectedAt(['Name'], 'Name is required');
}

const HTTP_LIKE = ['http', 'http2', 'grpc'];

/** Protocols whose requests can be routed, split and matched. */
export function isHttpLike(protocol: string): boolean {
  return HTTP_LIKE.includes(protocol);
}

export function usesHttp2(protocol: string): boolean {
  return protocol === 'http2' || protocol === 'grpc';
}

const HTTP_METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'CONNECT', 'OPTIONS', 'TRACE'];

export function isHttpMethod(method: string): boolean {
  return HTTP_METHODS.includes(method);
}

/** Returns what is wrong with the methods of a route or a permission. */
export function findMethodsProblem(methods: readonly string[]): string | undefined {
  const wrong = methods.find((method, at) => !isHttpMethod(method) || methods.indexOf(method) < at);
  if (wrong === undefined) return undefined;
  return isHttpMethod(wrong) ? `contains ${quote(wrong)} more than once` : `contains an invalid method ${quote(wrong)}`;
}

/** Counts the alternatives that are set. */
export function countSet(...values: readonly unknown[]): number {
  return values.filter(Boolean).length;
}

const DOMAIN_NAME = /^(?=.{1,254}$)([^.]{1,63}\.)*[^.]{1,63}\.?$/;

/** Checks only that labels have 1 to 63 characters, like the DNS library that Consul uses. */
export function isDomainName(name: string): boolean {
  return name === '.' || DOMAIN_NAME.test(name);
}
