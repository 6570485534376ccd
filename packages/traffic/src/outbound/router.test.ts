import { expect, it, vi } from 'vitest';
import type { HttpHandler } from '../http/exchange.ts';
import { replyLocally } from '../http/local-reply.ts';
import { createRouter } from './router.ts';
import { call } from './testing/harness.ts';

it('skips a route that cannot be compiled, and says which', () => {
  const warn = vi.fn();
  const handler: HttpHandler = (request, response) => replyLocally(request, response, { status: 200, reason: 'ok' });
  const router = createRouter(
    [
      { definition: { Match: { HTTP: { PathRegex: '(' } } }, handler },
      { definition: {}, handler },
    ],
    warn,
  );
  expect(call(router)).toMatchObject({ status: 200, notes: { route: 1 } });
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('Route[0]: '));
});
