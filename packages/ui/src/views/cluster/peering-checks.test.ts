import { expect, it } from 'vitest';
import { checkAddresses, checkPeeringToken, checkPeerName, type KnownPeering } from './peering-checks.ts';

const PEERINGS: readonly KnownPeering[] = [
  { ID: 'a', Name: 'caller', State: 'PENDING' },
  { ID: 'b', Name: 'dialed', State: 'ACTIVE', PeerID: 'far' },
  { ID: 'c', Name: 'old', State: 'DELETING' },
];
const CONTENT = { PeerID: 'far', EstablishmentSecret: 'canary', ServerAddresses: ['10.0.0.1:8503'], Remote: { Datacenter: 'west' } };
const tokenOf = (changes: object = {}): string => btoa(JSON.stringify({ ...CONTENT, ...changes }));

it.each([
  ['new', [], []],
  ['East', ['problem'], ['problem']],
  ['caller', ['hint'], ['problem']],
  ['dialed', ['problem'], ['hint']],
  ['old', ['problem'], ['problem']],
])('judges the name %s for generating and for establishing', (name, ...remarks) => {
  expect((['generate', 'establish'] as const).map((step) => Object.keys(checkPeerName(name, step, PEERINGS)))).toEqual(remarks);
});

it('names the address that has no port', () => {
  expect(checkAddresses('a.example:8503, [::1]:8503').problem).toBeUndefined();
  expect(checkAddresses('a.example:8503, b.example').problem).toMatch(/^b.example /);
});

it('says where a token leads, even when its lines are wrapped', () => {
  expect(checkPeeringToken(tokenOf().replaceAll(/.{40}/g, '$&\n '), PEERINGS)).toEqual({
    hint: 'The token leads to the datacenter west at 10.0.0.1:8503.',
  });
  expect(checkPeeringToken(tokenOf({ ManualServerAddresses: ['lb:1'] }), PEERINGS).hint).toMatch('at lb:1.');
});

it('refuses a token that is cut anywhere, is something else, or is of this cluster', () => {
  const token = tokenOf();
  for (let length = 3; length < token.length; length++) expect(checkPeeringToken(token.slice(0, length), []).problem).toMatch('cut off');
  for (const other of [token.slice(1), 'secret', btoa('{"alg":1}')]) expect(checkPeeringToken(other, []).problem).toMatch('not a peering');
  expect(checkPeeringToken(tokenOf({ PeerID: 'a' }), PEERINGS).problem).toMatch('This cluster');
});
