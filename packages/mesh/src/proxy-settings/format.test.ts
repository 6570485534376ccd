import { expect, it } from 'vitest';
import { escapeFormat, parseFormat } from './format.ts';

it('divides a format into text and variables', () => {
  expect(parseFormat('5%% t=%START_TIME(%s.%3f)%%REQ(a?b):4%')).toEqual([
    '5% t=',
    { text: '%START_TIME(%s.%3f)%', name: 'START_TIME', argument: '%s.%3f', maxLength: undefined },
    { text: '%REQ(a?b):4%', name: 'REQ', argument: 'a?b', maxLength: 4 },
  ]);
});

it.each([
  ['100%', '100%%'],
  ['5%%', '5%%'],
  ['caf%C3%A9%20', 'caf%%C3%%A9%%20'],
  ['%UNKNOWN%PROTOCOL%', '%%UNKNOWN%PROTOCOL%'],
  ['%PROTOCOL:4%', '%%PROTOCOL:4%%'],
  ['%REQ%', '%%REQ%%'],
  ['%REQ(a?b?c)%', '%%REQ(a?b?c)%%'],
  ['%START_TIME(%n)%', '%%START_TIME(%%n)%%'],
  ['%DOWNSTREAM_LOCAL_PORT% %PATH(NQ:ORIG):9%', '%DOWNSTREAM_LOCAL_PORT% %PATH(NQ:ORIG):9%'],
])('gives Envoy %j as %j', (format, escaped) => {
  expect(escapeFormat(format)).toBe(escaped);
  expect(parseFormat(escaped)).toEqual(parseFormat(format));
});
