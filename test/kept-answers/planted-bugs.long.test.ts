import { describe, expect, it, onTestFinished } from 'vitest';
import { PLANTED_BUGS } from './planted-bugs.ts';
import { TRIALS, Users } from './trials.ts';

const NODE_OPTIONS = `--import=${new URL('planted-bugs.ts', import.meta.url).href}`;

describe('a planted bug is found:', () => {
  it.each(PLANTED_BUGS)('an agent that $name', async ({ name, trial }) => {
    const users = await Users.start({ LICTOR_SOURCE: '1', LICTOR_PLANTED_BUG: name, NODE_OPTIONS });
    onTestFinished(() => users.agent.stop());
    await expect(TRIALS[trial]?.(users)).rejects.toThrow(/to match \/.*(?:403|400|ENOTFOUND|n22)/);
  });
});
