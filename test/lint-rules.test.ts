import { RuleTester } from 'oxlint/plugins-dev';
import { describe, it } from 'vitest';
import plugin from '../scripts/lint-rules.mjs';

RuleTester.describe = describe;
RuleTester.it = it;

/** For each rule, copies that the sources once had, and code that only looks like them. */
const EXAMPLES = {
  'one-message-of': {
    copies: ['e instanceof Error ? e.message : String(e)', 'e instanceof Error\n  ? e\n  : new Error(String(e))', '(e as Error).message'],
    others: ['e instanceof Error ? e.stack : String(e)'],
  },
  'one-is-object': {
    copies: ["typeof v === 'object' && v !== null && !Array.isArray(v)", "typeof v !== 'object' || v === null || Array.isArray(v)"],
    others: ["typeof v === 'object' && v !== null"],
  },
  'one-backoff': {
    copies: ['FIRST_MS * 2 ** (failures - 1)', 'RETRY_MS * failures * failures', 'retryMs = Math.min(MAX_MS, 2 * retryMs)'],
    others: ['MAX_MIB * 2 ** 20', 'limitMs = Math.min(MAX_MS, 2 * ttlMs)'],
  },
  'one-token-bucket': { copies: ['this.tokens = Math.min(burst, this.tokens + added)'], others: ['tokens = Math.min(limit, tokens)'] },
  'one-blocking-query-loop': {
    copies: ['while (isRunning) index = await read({ minIndex: index });'],
    others: ['const reply = await read({ minIndex: index });'],
  },
  'one-time-slicer': {
    copies: ['const SLICE_MS = 3;', "import { setImmediate } from 'node:timers/promises';", 'await new Promise((go) => setImmediate(go));'],
    others: ['setImmediate(flush);'],
  },
  'one-telemetry-format': { copies: ['`# TYPE ${name} ${type}`', "const warn = '[WARN] ';"], others: ["line.startsWith('# TYPE')"] },
};

const tester = new RuleTester({ languageOptions: { sourceType: 'module', parserOptions: { lang: 'ts' } } });
for (const [name, rule] of Object.entries(plugin.rules)) {
  const { copies, others } = EXAMPLES[name as keyof typeof EXAMPLES];
  tester.run(name, rule, { valid: others, invalid: copies.map((code) => ({ code, errors: [{ message: /@lictor\/base/ }] })) });
}
