import { type HealthCheck, healthCheck, node, nodeService, schema } from '@lictor/protocol/internal';
import { withoutIndexes } from '../command.ts';
import type { NodeFields } from './nodes.ts';
import type { ServiceFields } from './rows.ts';

const { guard, object, optional } = schema;

/** Commands carry instances that are not proxies without `Proxy`: it would be half of the log entry. */
const { Proxy: proxy, ...serviceFields } = withoutIndexes(nodeService);

const hasNodeFields = guard(object(withoutIndexes(node)));
const hasServiceFields = guard(object({ ...serviceFields, Proxy: optional(proxy) }));
const isCheck = guard(healthCheck);

/**
 * Checks the types of a log entry's fields before it changes the catalog. A follower applies every committed entry, also one from an older
 * or faulty leader, and must neither throw nor store rows that break readers.
 */
export function isNodeFields(value: unknown): value is NodeFields {
  return hasNodeFields(value) && isName(value.Node);
}

export function isServiceFields(value: unknown): value is ServiceFields {
  return hasServiceFields(value) && isName(value.ID) && isName(value.Service);
}

export function isHealthCheck(value: unknown): value is HealthCheck {
  return isCheck(value) && isName(value.Node) && isName(value.CheckID);
}

/** Rejects control characters, because one of them separates the parts of composite keys. */
export function isName(value: string): boolean {
  for (let position = 0; position < value.length; position++) {
    const code = value.charCodeAt(position);
    if (code < 0x20 || code === 0x7f) return false;
  }
  return true;
}
