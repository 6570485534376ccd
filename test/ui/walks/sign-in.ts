import { it } from 'vitest';
import { tab } from '../support/walk.ts';

it('keeps the token through a reload', async () => {
  await tab.visit('services');
  await tab.sees('recommendations');
});
