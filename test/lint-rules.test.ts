import { RuleTester } from 'oxlint/plugins-dev';
import { describe, it } from 'vitest';
import plugin from '../scripts/lint-rules.mjs';

RuleTester.describe = describe;
RuleTester.it = it;

/** For each rule, copies that the sources once had, and code that only looks like them. */
const EXAMPLES: Record<string, { copies: string[]; others: string[]; advice?: RegExp }> = {
  'one-import-path': {
    copies: ["import type { Clock } from '@lictor/protocol';", "export * from '@lictor/protocol/system';", "import('@lictor/mesh');"],
    others: ["import { Secret } from '@lictor/protocol/internal';", `export const text = "from '@lictor/mesh'";`],
  },
  'no-foreign-source': {
    copies: ["import { a } from '../../packages/api/src/a.ts';", "import { a } from '../../api/src/a.ts';"],
    others: ["import { a } from '../src/a.ts';"],
    advice: /entry points/,
  },
  'no-deprecated-import': {
    copies: ["import { a } from '../deprecated.ts';"],
    others: ["import { a } from './a.ts';"],
    advice: /entry point/,
  },
  'one-message-of': {
    copies: ['e instanceof Error ? e.message : String(e)', 'e instanceof Error\n  ? e\n  : new Error(String(e))', '(e as Error).message'],
    others: ['e instanceof Error ? e.stack : String(e)'],
  },
  'one-is-object': {
    copies: ["typeof v === 'object' && v !== null && !Array.isArray(v)", "typeof v !== 'object' || v === null || Array.isArray(v)"],
    others: ["typeof v === 'object' && v !== null"],
  },
  'one-socket-reset': { copies: ['socket.resetAndDestroy()'], others: ['socket.destroy()'] },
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
  const { copies, others, advice = /@lictor\/base/ } = EXAMPLES[name]!;
  tester.run(name, rule, { valid: others, invalid: copies.map((code) => ({ code, errors: [{ message: advice }] })) });
}
