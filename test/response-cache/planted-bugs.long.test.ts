import { sampleOf } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { environmentWith, PLANTED_BUGS } from './planted-bugs.ts';
import { TRIALS, Users } from './trials.ts';

describe('a planted bug is found:', () => {
  it.each(sampleOf(PLANTED_BUGS, 2))('an agent that $name', async ({ name, trial }) => {
    const users = await Users.start(environmentWith(name));
    onTestFinished(() => users.agent.stop());
    await expect(TRIALS[trial]?.(users)).rejects.toThrow(/to match \/.*(?:403|400|ENOTFOUND|n22|n31)/);
  });
});
