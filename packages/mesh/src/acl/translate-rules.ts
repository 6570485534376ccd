import { parseRules } from './parse-rules.ts';
import { formatRule, hasNames } from './rule.ts';

/**
 * Rewrites rules from before Consul 1.4, in which every name was a prefix, in today's syntax.
 * @throws InputError with line and column
 */
export function translateLegacyRules(text: string, file?: string): string {
  return parseRules(text, file)
    .map((rule) => `${formatRule({ ...rule, isPrefix: hasNames(rule.resource) })}\n`)
    .join('');
}
