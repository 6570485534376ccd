import { expect, it } from 'vitest';
import { redact } from './redact.ts';

it.each([
  ['http://ada:canary@web/a', 'http://<hidden>@web/a'],
  ['http://web:80?mail=ada@example.com', 'http://web:80?mail=ada@example.com'],
  [
    '-----BEGIN EC PRIVATE KEY-----canary-----END EC PRIVATE KEY----- in /etc/key.pem',
    '-----BEGIN EC PRIVATE KEY-----<hidden>-----END EC PRIVATE KEY----- in /etc/key.pem',
  ],
  ['tag_key=role token_path=/run/token', 'tag_key=role token_path=/run/token'],
])('a debug bundle shows %j as %j', (text, shown) => {
  expect(redact(text, '')).toBe(shown);
});

it("hides a script's output up to the end of the log line", () => {
  expect(redact('ran: output=a\u2028b\nnext\n', '')).toBe('ran: output=<hidden>\nnext\n');
});
