import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Finished, ROOT, run } from '../../support/process.ts';

/** The examples of docs/node.md. A comment after `console.log` says what an example prints. */
export const EXAMPLES = [...readFileSync(join(ROOT, 'docs', 'node.md'), 'utf8').matchAll(/^```ts\n(.*?)^```$/gms)].map(([, code = '']) => ({
  code,
  prints: [...code.matchAll(/console\.log.* \/\/ (.*)/g)].map(([, line]) => line).join('\n'),
  needsDatabases: code.includes("from 'pg'"),
}));

/** Runs a program that uses the SDK. Its warnings are off, because `waitFor` gives one when a busy machine makes it wait. */
export function runProgram(agentAddress: string, input: string, env: NodeJS.ProcessEnv = {}): Promise<Finished> {
  const quiet = ['--disable-warning=ExperimentalWarning', '--disable-warning=LictorWarning'];
  const args = ['--conditions=lictor-source', '--input-type=module-typescript', ...quiet];
  return run(process.execPath, args, { input, env: { CONSUL_HTTP_ADDR: agentAddress, ...env }, cwd: join(ROOT, 'packages', 'sdk') });
}
