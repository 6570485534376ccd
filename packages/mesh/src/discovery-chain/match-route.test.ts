import type { RouteMatch } from '@lictor/protocol/internal';
import { expect, it } from 'vitest';
import { compileRouteMatch } from './match-route.ts';

const path = '/Shop/caf%C3%A9';
const headers = new Map(Object.entries({ host: ['api'], tag: ['a', 'b'], accept: ['a', 'b'], cookie: ['a=1', 'b=2'] }));
const request = { method: 'GET', path, pathReadings: [path], query: '?debug&v=1&v=2', headers };

it.each<[RouteMatch | undefined, boolean]>([
  [undefined, true],
  [{ PathExact: '/Shop/café' }, true],
  [{ PathExact: '/Shop' }, false],
  [{ PathPrefix: '/shop' }, false],
  [{ PathPrefix: '/shop', CaseInsensitive: true }, true],
  [{ PathRegex: '/S.*' }, true],
  [{ PathRegex: '/S' }, false],
  [{ PathPrefix: '/Shop', Methods: ['PUT'] }, false],
  [{ Methods: ['PUT', 'GET'] }, true],
  [{ Header: [{ Name: 'Tag', Exact: 'a,b' }] }, false],
  [{ Header: [{ Name: 'Tag', Exact: 'b' }] }, true],
  [{ Header: [{ Name: 'cookie', Regex: '(.*; )?b=2' }] }, true],
  [{ Header: [{ Name: 'accept', Exact: 'a,b' }] }, true],
  [{ Header: [{ Name: 'tag', Exact: 'b', Invert: true }] }, false],
  [{ PathPrefix: '/%53hop' }, false],
  [{ Header: [{ Name: 'tag', Prefix: 'a', Invert: true }] }, false],
  [{ Header: [{ Name: ':authority', Suffix: 'pi' }] }, true],
  [{ Header: [{ Name: 'none', Present: true, Invert: true }] }, true],
  [{ Header: [{ Name: 'none', Exact: 'a', Invert: true }] }, false],
  [{ QueryParam: [{ Name: 'debug', Present: true }] }, true],
  [{ QueryParam: [{ Name: 'deb', Present: true }] }, false],
  [{ QueryParam: [{ Name: 'v', Regex: '[01]' }] }, true],
  [{ QueryParam: [{ Name: 'v', Exact: '2' }] }, false],
])('the route %j matches: %s', (match, expected) => {
  expect(compileRouteMatch(match)(request)).toBe(expected);
});
