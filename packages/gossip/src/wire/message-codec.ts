import { malformed } from '../errors.ts';
import type { AliveMessage, MemberRecord, Message, NodeState, StreamMessage } from '../swim/message.ts';
import { readAddress } from './address.ts';
import {
  MAX_ACK_PAYLOAD_BYTES,
  MAX_APP_BYTES,
  MAX_APP_STATE_BYTES,
  MAX_ID_BYTES,
  MAX_INCARNATION,
  MAX_NAME_BYTES,
  MAX_REASON_BYTES,
  MAX_RECORDS,
  MAX_TAGS,
  MAX_TAGS_BYTES,
} from './limits.ts';
import { Reader } from './reader.ts';
import { Writer } from './writer.ts';

/**
 * A message is a list that starts with the index of its type here. New types are added at the end, and older readers skip types that they
 * do not know.
 */
const TYPES: readonly Message['type'][] = ['ping', 'ping-request', 'ack', 'nack', 'alive', 'suspect', 'dead', 'app'];
const STREAM_TYPES: readonly StreamMessage['type'][] = ['push-pull', 'refused', 'ping', 'ack'];
const STATES: readonly NodeState[] = ['alive', 'suspect', 'dead', 'left'];
const CONTENT_FIELDS = 6;
const MAX_REASON_CHARACTERS = Math.floor(MAX_REASON_BYTES / 4);
/** The longest message needs fewer fields. The rest is room for newer versions, whose additional fields are ignored. */
export const MAX_FIELDS = 32;
const MAX_SEQ = 2 ** 32;
const MAX_VERSION = 255;
const encoded = new WeakMap<Message, Uint8Array>();

/** Encodes a message once, although a broadcast is sent many times. */
export function encodeMessage(message: Message): Uint8Array {
  const known = encoded.get(message);
  if (known !== undefined) return known;
  const writer = new Writer();
  writeMessage(writer, TYPES.indexOf(message.type), message);
  const bytes = writer.finish();
  encoded.set(message, bytes);
  return bytes;
}

/** @throws GossipError `malformed` */
export function decodeMessage(bytes: Uint8Array): Message | undefined {
  const reader = new Reader(bytes);
  reader.list(MAX_FIELDS);
  const type = TYPES[reader.count()];
  return type === undefined ? undefined : readMessage(reader, type);
}

export function encodeStreamMessage(message: StreamMessage): Uint8Array {
  const writer = new Writer();
  const type = STREAM_TYPES.indexOf(message.type);
  switch (message.type) {
    case 'push-pull':
      writer.list(5).count(type).text(message.from).flag(message.join).list(message.members.length);
      for (const record of message.members) writeRecord(writer, record);
      return writer.bytes(message.app).finish();
    case 'refused':
      return writer.list(2).count(type).text(message.reason.slice(0, MAX_REASON_CHARACTERS)).finish();
    case 'ping':
    case 'ack':
      writeMessage(writer, type, message);
      return writer.finish();
  }
}

/** @throws GossipError `malformed` */
export function decodeStreamMessage(bytes: Uint8Array): StreamMessage {
  const reader = new Reader(bytes);
  reader.list(MAX_FIELDS);
  const type = STREAM_TYPES[reader.count()];
  switch (type) {
    case 'push-pull': {
      const head = { from: readName(reader), join: reader.flag() };
      const members: MemberRecord[] = [];
      for (let count = reader.list(MAX_RECORDS); count > 0; count--) members.push(readRecord(reader));
      return { type, ...head, members, app: reader.bytes(MAX_APP_STATE_BYTES) };
    }
    case 'refused':
      return { type, reason: reader.text(MAX_REASON_BYTES) };
    case 'ping':
      return { type, seq: reader.count(MAX_SEQ), node: readName(reader), from: readName(reader) };
    case 'ack':
      return { type, seq: reader.count(MAX_SEQ), payload: reader.bytes(MAX_ACK_PAYLOAD_BYTES) };
    default:
      throw malformed('unknown stream message type');
  }
}

function writeContent(writer: Writer, { node, incarnation, id, address, tags, versions }: Omit<AliveMessage, 'type'>): void {
  writer.text(node).count(incarnation).text(id).text(address);
  const entries = Object.entries(tags);
  writer.map(entries.length);
  for (const [name, value] of entries) writer.text(name).text(value);
  writer.list(3).count(versions.min).count(versions.max).count(versions.current);
}

function readContent(reader: Reader): Omit<AliveMessage, 'type'> {
  return {
    node: readName(reader),
    incarnation: reader.count(MAX_INCARNATION),
    id: reader.text(MAX_ID_BYTES),
    address: readAddress(reader),
    tags: readTags(reader),
    versions: readVersions(reader),
  };
}

export function readName(reader: Reader): string {
  const name = reader.text(MAX_NAME_BYTES);
  if (name === '') throw malformed('missing name');
  return name;
}

/** Datagrams and streams have different numbers for the same `type`. */
function writeMessage(writer: Writer, type: number, message: Message): void {
  switch (message.type) {
    case 'ping':
      return void writer.list(4).count(type).count(message.seq).text(message.node).text(message.from);
    case 'ping-request':
      return void writer.list(5).count(type).count(message.seq).text(message.node).text(message.from).text(message.address);
    case 'ack':
      return void writer.list(3).count(type).count(message.seq).bytes(message.payload);
    case 'nack':
      return void writer.list(2).count(type).count(message.seq);
    case 'alive':
      return writeContent(writer.list(7).count(type), message);
    case 'suspect':
    case 'dead':
      return void writer.list(4).count(type).text(message.node).count(message.incarnation).text(message.from);
    case 'app':
      return void writer.list(2).count(type).bytes(message.payload);
  }
}

function readMessage(reader: Reader, type: Message['type']): Message {
  switch (type) {
    case 'ping':
      return { type, seq: reader.count(MAX_SEQ), node: readName(reader), from: readName(reader) };
    case 'ping-request':
      return { type, seq: reader.count(MAX_SEQ), node: readName(reader), from: readName(reader), address: readAddress(reader) };
    case 'ack':
      return { type, seq: reader.count(MAX_SEQ), payload: reader.bytes(MAX_ACK_PAYLOAD_BYTES) };
    case 'nack':
      return { type, seq: reader.count(MAX_SEQ) };
    case 'alive':
      return { type, ...readContent(reader) };
    case 'suspect':
    case 'dead':
      return { type, node: readName(reader), incarnation: reader.count(MAX_INCARNATION), from: readName(reader) };
    case 'app':
      return { type, payload: reader.bytes(MAX_APP_BYTES) };
  }
}

function readTags(reader: Reader): Readonly<Record<string, string>> {
  const tags: Record<string, string> = Object.create(null) as Record<string, string>;
  let left = MAX_TAGS_BYTES;
  for (let count = reader.map(MAX_TAGS); count > 0; count--) {
    const name = reader.text(left);
    const value = reader.text(left);
    left -= Buffer.byteLength(name) + Buffer.byteLength(value);
    if (left < 0) throw malformed('too many tags');
    tags[name] = value;
  }
  return tags;
}

function readVersions(reader: Reader): AliveMessage['versions'] {
  if (reader.list(MAX_FIELDS) !== 3) throw malformed('invalid versions');
  const versions = { min: reader.count(MAX_VERSION), max: reader.count(MAX_VERSION), current: reader.count(MAX_VERSION) };
  if (versions.min === 0 || versions.min > versions.max) throw malformed('invalid versions');
  return versions;
}

function writeRecord(writer: Writer, record: MemberRecord): void {
  writer.list(CONTENT_FIELDS + 1).count(STATES.indexOf(record.state));
  writeContent(writer, record);
}

function readRecord(reader: Reader): MemberRecord {
  if (reader.list(MAX_FIELDS) !== CONTENT_FIELDS + 1) throw malformed('invalid member record');
  const state = STATES[reader.count()];
  if (state === undefined) throw malformed('unknown state');
  return { state, ...readContent(reader) };
}
