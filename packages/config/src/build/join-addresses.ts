import { ignoredPartsOf, isDiscoveryEntry, problemOfAddress } from '../discovery-entry.ts';
import type { RawReader } from '../source/index.ts';
import type { AddressExpander } from './expand.ts';

const KEYS = ['retry_join', 'retry_join_wan', 'primary_gateways', 'auto_config.server_addresses'] as const;

/**
 * Reads addresses, templates and discovery entries. An entry is no template, because expanding it would split it into words, of which one may
 * be a credential. One that cannot be used is left out, since earlier releases started with it.
 * @throws InputError
 */
export function readJoinAddresses(key: (typeof KEYS)[number], raw: RawReader, expander: AddressExpander): readonly string[] {
  return raw
    .strings(key)
    .filter((written) => problemOfAddress(written) === undefined)
    .flatMap((written) => (isDiscoveryEntry(written) ? [written] : expander.words(key, written)));
}

/** Returns a warning for each entry that `readJoinAddresses` leaves out, and for each key without an effect. */
export function warnOfJoinAddresses(raw: RawReader): readonly string[] {
  return KEYS.flatMap((key) =>
    raw.strings(key).flatMap((written, position) => {
      const problem = problemOfAddress(written);
      const entry = `${key}: entry ${position + 1}`;
      return problem === undefined ? ignoredPartsOf(written).map((part) => `${entry}: ${part}`) : [`${entry} is ignored: ${problem}`];
    }),
  );
}
