import { encodeJson, toBody } from './encode-json.ts';
import { encodeList, encodeRecord, encodeTextList, type LongBody } from './sliced-json.ts';

/** Encodes a value as the API sends it. */
export type Serializer<T> = (value: T, indent: boolean) => string | Buffer;

/** Encodes a value that may be long, in slices when it is. */
export type SlicedSerializer<T> = (value: T, indent: boolean) => string | Buffer | Promise<string | Buffer | LongBody>;

interface Encoded<Body> {
  compact?: Body;
  indented?: Body;
}

/**
 * Keeps the encoded text by the value's identity: the server gives identical blocked queries the same object, so 2,000 of them cost one
 * serialisation. The text is released with the value.
 */
function shared<T extends object, Body>(encode: (value: T, indent: boolean) => Body): (value: T, indent: boolean) => Body {
  const kept = new WeakMap<T, Encoded<Body>>();
  return (value, indent) => {
    let encoded = kept.get(value);
    if (encoded === undefined) {
      encoded = {};
      kept.set(value, encoded);
    }
    const form = indent ? 'indented' : 'compact';
    encoded[form] ??= encode(value, indent);
    return encoded[form];
  };
}

export function sharedSerializer<T extends object>(toJson: (value: T) => unknown): Serializer<T> {
  return shared((value, indent) => toBody(encodeJson(toJson(value), indent)));
}

export function sharedListSerializer<Item>(toJson: (item: Item) => unknown): SlicedSerializer<readonly Item[]> {
  return shared((items: readonly Item[], indent) => encodeList(items, toJson, indent));
}

/** For items with an encoder of their own, which returns their JSON text. */
export function sharedTextListSerializer<Item>(toText: (item: Item, indent: boolean) => string): SlicedSerializer<readonly Item[]> {
  return shared((items: readonly Item[], indent) => encodeTextList(items, (item) => toText(item, indent), indent));
}

export function sharedRecordSerializer<T extends object>(toRecord: (value: T) => Readonly<Record<string, unknown>>): SlicedSerializer<T> {
  return shared((value, indent) => encodeRecord(toRecord(value), indent));
}
