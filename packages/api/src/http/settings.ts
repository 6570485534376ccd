import { validateHeaderName, validateHeaderValue } from 'node:http';
import type { Logger } from '@lictor/base';
import { enforcedDefaultPolicy, type RuntimeConfig } from '@lictor/config/internal';
import { createWriteAccess, type WriteRules } from './routing/write-access.ts';

/** Values that the HTTP API derives from a configuration; a reload creates new ones. */
export interface HttpSettings extends WriteRules {
  readonly config: RuntimeConfig;
  /** The headers of every API answer. */
  readonly baseHeaders: readonly string[];
  /** The headers of answers outside of the API. */
  readonly userHeaders: readonly string[];
  /** True when the operator sets `Date`. The direct path would add a second one. */
  readonly hasOwnDate: boolean;
}

export const NOSNIFF = ['X-Content-Type-Options', 'nosniff'];

/** Headers that the API sets itself. Configured headers must not duplicate them. */
const RESERVED = new Set([
  'content-type',
  'content-length',
  'content-encoding',
  'transfer-encoding',
  'connection',
  'x-content-type-options',
  'vary',
]);

export function createHttpSettings(config: RuntimeConfig, logger: Logger): HttpSettings {
  const userHeaders = readUserHeaders(config, logger);
  const policy = ['X-Consul-Default-Acl-Policy', enforcedDefaultPolicy(config)];
  const translation = config.translateWanAddresses ? ['X-Consul-Translate-Addresses', 'true'] : [];
  return {
    config,
    userHeaders: [...userHeaders, ...NOSNIFF],
    baseHeaders: [...userHeaders, 'Vary', 'Accept-Encoding', ...NOSNIFF, ...policy, ...translation],
    hasOwnDate: userHeaders.some((text) => text.toLowerCase() === 'date'),
    writeAccess: createWriteAccess(config.http.allowWriteFrom),
    allowedOrigin: Object.entries(config.http.responseHeaders).find(([name]) => /^access-control-allow-origin$/i.test(name))?.[1],
  };
}

/** The headers of `http_config.response_headers` that HTTP can carry; others are logged and left out. */
function readUserHeaders(config: RuntimeConfig, logger: Logger): string[] {
  const headers: string[] = [];
  for (const [name, value] of Object.entries(config.http.responseHeaders)) {
    if (RESERVED.has(name.toLowerCase())) continue;
    try {
      validateHeaderName(name);
      validateHeaderValue(name, value);
      headers.push(name, value);
    } catch {
      logger.error('response header cannot be sent', { name });
    }
  }
  return headers;
}
