import { expect, it } from 'vitest';
import { hideInText } from './hide-in-text.ts';

it.each([
  ['root', 'no root in connect-root/root/sign-intermediate', 'no root in connect-root/root/sign-intermediate'],
  ['1', 'exit status 1', 'exit status 1'],
  ['', 'empty', 'empty'],
  [
    'secret',
    'bad "secret" for auth/secret/login, secret.pem and secret_id',
    'bad "<hidden>" for auth/secret/login, secret.pem and secret_id',
  ],
  ['4711', 'wrong pin=4711. Port 47110', 'wrong pin=<hidden>. Port 47110'],
  ['a+b(c', 'got a+b(c', 'got <hidden>'],
  ['hvs.0123456789', 'GET /lookup/hvs.0123456789x', 'GET /lookup/<hidden>x'],
])('hides %j in %j', (secret, text, shown) => {
  expect(hideInText(text, [secret])).toBe(shown);
});
