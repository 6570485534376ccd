import { type LiveAgent, startLiveAgent } from '@lictor/cli/internal/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EXAMPLES, runProgram } from './support/node-guide.ts';

let agent: LiveAgent;
beforeAll(async () => {
  agent = await startLiveAgent();
});
afterAll(() => agent.stop());

describe('the guide for Node programs', () => {
  it.each(EXAMPLES.filter(({ needsDatabases }) => !needsDatabases))(
    'has an example that prints $prints and ends',
    async ({ prints, code }) => {
      expect(await runProgram(agent.address, code)).toMatchObject({ code: 0, stderr: '', stdout: `${prints}\n` });
    },
  );

  it.each([
    ['@lictor/sdk', /\/connect\/|@lictor\/traffic/],
    ['@lictor/sdk/connect', /fastify|undici|grpc-js|ioredis/],
  ])('is right that %s loads nothing of %s', async (entry, unwanted) => {
    const { stdout } = await runProgram(
      agent.address,
      `
      import { registerHooks } from 'node:module';
      registerHooks({ resolve: (specifier, context, next) => (console.log(specifier), next(specifier, context)) });
      await import('${entry}');`,
    );
    expect(stdout).toContain('@lictor/protocol');
    expect(stdout).not.toMatch(unwanted);
  });
});
