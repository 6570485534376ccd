import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type LiveAgent, startLiveAgent } from '../../packages/cli/src/testing/live-agent.ts';
import { ROOT, run } from '../support/process.ts';

const page = readFileSync(join(ROOT, 'docs', 'node.md'), 'utf8');
/** A comment after `console.log` says what an example prints. */
const examples = [...page.matchAll(/^```ts\n(.*?)^```$/gms)].map(
  ([, code = '']) => [/console\.log.* \/\/ (.*)/.exec(code)?.[1], code] as const,
);

let agent: LiveAgent;
beforeAll(async () => {
  agent = await startLiveAgent();
});
afterAll(() => agent.stop());

function runProgram(input: string) {
  const args = ['--conditions=lictor-source', '--input-type=module-typescript', '--disable-warning=ExperimentalWarning'];
  return run(process.execPath, args, { input, env: { CONSUL_HTTP_ADDR: agent.address }, cwd: join(ROOT, 'packages', 'sdk') });
}

describe('the guide for Node programs', () => {
  it.each(examples)('has an example that prints "%s" and ends', async (prints, code) => {
    expect(await runProgram(code)).toMatchObject({ code: 0, stderr: '', stdout: `${prints}\n` });
  });

  it.each([
    ['@lictor/sdk', /\/connect\/|@lictor\/traffic/],
    ['@lictor/sdk/connect', /fastify|undici|grpc-js/],
  ])('is right that %s loads nothing of %s', async (entry, unwanted) => {
    const { stdout } = await runProgram(`
      import { registerHooks } from 'node:module';
      registerHooks({ resolve: (specifier, context, next) => (console.log(specifier), next(specifier, context)) });
      await import('${entry}');`);
    expect(stdout).toContain('@lictor/protocol');
    expect(stdout).not.toMatch(unwanted);
  });
});
