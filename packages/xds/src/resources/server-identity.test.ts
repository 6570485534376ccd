import { expect, it } from 'vitest';
import { envoyServerIdentity } from './server-identity.ts';

it.each([
  ['db.example.', 'db.example', 'DNS', 'db.example'],
  ['10.0.0.7', undefined, 'IP_ADDRESS', '10.0.0.7'],
  ['[::1]', undefined, 'IP_ADDRESS', '::1'],
  ['FD00:0:0:0:0:0:0:1', undefined, 'IP_ADDRESS', 'fd00::1'],
])('Envoy verifies the server %s and sends the SNI %s', (name, sni, san_type, exact) => {
  expect(envoyServerIdentity(name)).toEqual({ sni, match_typed_subject_alt_names: [{ san_type, matcher: { exact } }] });
});
