import { afterAll, beforeAll, describe, it } from 'vitest';
import { TRIALS, Users } from './trials.ts';

let users: Users;
beforeAll(async () => {
  users = await Users.start();
});
afterAll(() => users.agent.stop());

describe('a cached answer', () => {
  it.each(Object.entries(TRIALS))('%s', (_name, trial) => trial(users));
});
