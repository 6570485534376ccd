import type { Chooser } from './chooser.ts';

/** Names that are prefixes of each other, so that rules compete. They are in lower case, because only Lictor's rules ignore case. */
export const ACL_NAMES = ['a', 'ab', 'abc', 'b', 'ba'] as const;
export const ACL_KEYS = ['a', 'a/', 'a/b', 'a/b/c', 'ab', 'b/a'] as const;

/** Consul 1.8.7 has neither `mesh` nor `peering`. */
const WITHOUT_NAMES = ['acl', 'keyring', 'operator'] as const;
const WITH_NAMES = ['agent', 'event', 'key', 'node', 'query', 'service', 'session'] as const;
const LEVELS = ['read', 'write', 'write', 'deny'] as const;

interface RuleBody {
  readonly policy: string;
  readonly intentions?: string;
}

/** A policy in its JSON form. */
type Rules = Record<string, string | Record<string, RuleBody>>;

/** Returns the text of a random policy, in HCL or in JSON. */
export function generatePolicy(choose: Chooser): string {
  const blocks: Record<string, Record<string, RuleBody>> = {};
  for (let left = choose.integer(1, 12); left > 0; left--) {
    const resource = choose.pick(choose.chance(70) ? (['key', 'service', 'node'] as const) : WITH_NAMES);
    const isPrefix = choose.chance(60);
    const name = choose.chance(isPrefix ? 30 : 5) ? '' : choose.pick(resource === 'key' ? ACL_KEYS : ACL_NAMES);
    const block = (blocks[isPrefix ? `${resource}_prefix` : resource] ??= {});
    block[name] = {
      policy: resource === 'key' && choose.chance(25) ? 'list' : choose.pick(LEVELS),
      ...choose.maybe(resource === 'service' ? 50 : 0, () => ({ intentions: choose.pick(LEVELS) })),
    };
  }
  const rules: Rules = { ...blocks };
  for (const resource of WITHOUT_NAMES) if (choose.chance(25)) rules[resource] = choose.pick(LEVELS);
  return choose.chance(50) ? JSON.stringify(rules) : formatHcl(rules);
}

function formatHcl(rules: Rules): string {
  const lines = Object.entries(rules).flatMap(([block, value]) => {
    if (typeof value === 'string') return `${block} = "${value}"`;
    return Object.entries(value).map(([name, body]) => `${block} "${name}" {\n${formatHcl({ ...body })}\n}`);
  });
  return lines.join('\n');
}

function questions(Resource: string, segments: readonly string[], accesses = ['read', 'write']): object[] {
  return segments.flatMap((Segment) => accesses.map((Access) => ({ Resource, Segment, Access })));
}

/** Bodies for /v1/internal/acl/authorize: every access to every name that a rule may have, and to names without a rule. */
export const ACL_QUESTIONS: readonly (readonly object[])[] = [
  WITHOUT_NAMES.flatMap((resource) => questions(resource, [''])),
  ...WITH_NAMES.map((resource) => questions(resource, [...ACL_NAMES, '', 'abcd', 'c'])),
  questions('intention', [...ACL_NAMES, 'abcd', 'c', '*']),
  questions('key', [...ACL_KEYS, '', 'a/b/', 'b', 'c'], ['read', 'list', 'write', 'write-prefix']),
];
