/**
 * The options of `msgpackr` for everything that servers store or send.
 *
 * 1. Values are plain msgpack maps: msgpackr's records would need the context of earlier values to decode.
 * 2. Decoded byte strings are copies, so that a stored value does not keep the buffer of a whole batch or frame alive.
 * 3. `toJSON` is an ordinary key, because a service or a metadata key can have that name.
 *
 * Import `Packr` from `msgpackr/pack`: the main entry has a native string extractor, whose strings are slices of the whole input (12 MiB for
 * 20,000 instances).
 */
export const MSGPACK_OPTIONS = {
  useRecords: false,
  mapsAsObjects: true,
  moreTypes: false,
  structuredClone: false,
  bundleStrings: false,
  copyBuffers: true,
  useToJSON: false,
} as const;
