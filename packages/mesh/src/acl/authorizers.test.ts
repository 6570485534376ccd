import { setImmediate } from 'node:timers/promises';
import { queryObjects } from 'node:v8';
import { expect, it } from 'vitest';
import { Authorizers } from './authorizers.ts';
import { Permissions } from './permissions.ts';

it('shares permissions between tokens with the same policies, and forgets them with the last token', async () => {
  const authorizers = new Authorizers({ defaultPolicy: 'deny', isLogOnly: false });
  const create = (...services: readonly string[]) => {
    const sources = services.map((name) => ({ rules: `service "${name}" { policy = "write" }` }) as never);
    return authorizers.create({ accessorId: 'token', expiresAtMs: 0, isLearning: false, recordedSince: 0, sources });
  };
  const kept = create('web', 'api');
  // The count begins with a garbage collection.
  const before = queryObjects(Permissions, { format: 'count' });
  for (let job = 0; job < 40; job++) expect(create(`job-${job}`).allows('service', `job-${job}`, 'write')).toBe(true);
  // A weak reference holds its value until the end of the turn.
  await setImmediate();
  expect(queryObjects(Permissions, { format: 'count' })).toBeLessThanOrEqual(before);
  expect(create('api', 'web').permissions).toBe(kept.permissions);
});
