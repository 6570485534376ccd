import { type KvEntry, kvEntry, schema } from '@lictor/protocol/internal';
import { escapeHtml, toBody } from '../reply/encode-json.ts';
import { type Serializer, sharedTextListSerializer, type SlicedSerializer } from '../reply/serializer.ts';

/** Has the order and the omissions of Consul's DirEntry; an empty value is `null`. */
export const kvEntryJson = schema.encoder(kvEntry);

/** The most frequent answer: a list with one entry. */
export const serializeKvEntry: Serializer<KvEntry> = (entry, indent) =>
  toBody(indent ? `[\n    {\n        ${membersOf(entry, ',\n        ', ': ')}\n    }\n]` : `[{${membersOf(entry, ',', ':')}}]`);

export const serializeKvEntries: SlicedSerializer<readonly KvEntry[]> = sharedTextListSerializer((entry, indent) =>
  indent ? `{\n    ${membersOf(entry, ',\n    ', ': ')}\n}` : `{${membersOf(entry, ',', ':')}}`,
);

/** A hand-written encoder, because keys are read more often than anything else. `kvEntryJson` is the simple form that it must equal. */
function membersOf(entry: KvEntry, comma: string, colon: string): string {
  const session = entry.Session === '' ? '' : `${comma}"Session"${colon}${escapeHtml(JSON.stringify(entry.Session))}`;
  const key = escapeHtml(JSON.stringify(entry.Key));
  const value = entry.Value.length === 0 ? 'null' : `"${base64(entry.Value)}"`;
  const head = `"LockIndex"${colon}${entry.LockIndex}${comma}"Key"${colon}${key}${comma}"Flags"${colon}${entry.Flags}`;
  const tail = `${comma}"CreateIndex"${colon}${entry.CreateIndex}${comma}"ModifyIndex"${colon}${entry.ModifyIndex}`;
  return `${head}${comma}"Value"${colon}${value}${session}${tail}`;
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64');
}
