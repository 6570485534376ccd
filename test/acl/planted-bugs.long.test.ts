import { sampleOf } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { environmentWith, MATRIX_BUGS } from '../response-cache/planted-bugs.ts';
import { ROOT_TOKEN, Users } from '../response-cache/trials.ts';
import { storeTrials } from './matrix/data.ts';
import { TrialRunner } from './matrix/runner.ts';

describe('the ACL matrix finds a planted bug:', () => {
  it.each(sampleOf(MATRIX_BUGS, 2))('a server that $name', async ({ name, failure }) => {
    const { agent } = await Users.start(environmentWith(name));
    onTestFinished(() => agent.stop());
    const runner = new TrialRunner(`http://${agent.address}`, ROOT_TOKEN);
    const runTrials = async (): Promise<void> => {
      for (const trial of [storeTrials['GET /v1/kv/']].flat()) await runner.expectGuardedWhenKept('/v1/kv/', trial);
    };
    await expect(runTrials()).rejects.toThrow(failure);
  });
});
