import { runToEnd } from '@lictor/base';
import { expect, it } from 'vitest';
import { encodeMessageInSteps } from './wire.ts';
import { type Listener, RESOURCE_TYPES } from './envoy.ts';
import { decodeMessage, encodeMessage, typedText } from './messages.ts';

const TYPE = RESOURCE_TYPES.listeners;
const names = Array.from({ length: 300 }, (_, at) => `name${at}`);
const map = Object.fromEntries(names.map((name) => [name, { action: { name, typed_config: typedText(name) } }]));
const listener: Listener = {
  filter_chains: [{ filter_chain_match: { server_names: names } }, {}, ...names.map((name) => ({ name }))],
  name: 'large',
  address: undefined,
  filter_chain_matcher: { matcher_tree: { exact_match_map: { map } } },
  metadata: { filter_metadata: { own: { fields: names } } },
};

it('encodes a large message with a step for each item, to the same result as at once', () => {
  expect([...encodeMessageInSteps(TYPE, listener)].length).toBeGreaterThan(2 * names.length);
  expect(decodeMessage(TYPE, runToEnd(encodeMessageInSteps(TYPE, listener)))).toEqual(decodeMessage(TYPE, encodeMessage(TYPE, listener)));
});

it('refuses an unknown field of a large message', () => {
  expect(() => runToEnd(encodeMessageInSteps(TYPE, { ...listener, mistaken: names }))).toThrow('mistaken');
});
