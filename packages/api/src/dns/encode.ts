import { type DnsRecord, type DnsRequest, type Question, TYPE } from './record.ts';
import { type WireName, wireQuestionOf, wireRecordOf } from './wire.ts';

export interface ResponseSections {
  readonly answers: readonly DnsRecord[];
  readonly authorities: readonly DnsRecord[];
  readonly additionals: readonly DnsRecord[];
}

/** The fields of an answer's header apart from its counts. */
export interface EncodeOptions {
  readonly rcode: number;
  readonly authoritative: boolean;
  readonly recursionAvailable: boolean;
  readonly truncated: boolean;
  readonly compress: boolean;
  /** True when the answer is valid for the client's subnet only. */
  readonly isForSubnet: boolean;
}

const MAX_POINTER = 0x3fff;
const OPTION_CLIENT_SUBNET = 8;

/** Encodes the answer to a request. */
export function encodeResponse(request: DnsRequest, sections: ResponseSections, options: EncodeOptions): Buffer {
  const writer = new Writer(options.compress);
  const { answers, authorities, additionals } = sections;
  writer.u16(request.id);
  writer.u16(flagsOf(request, options));
  writer.u16(1);
  writer.u16(answers.length);
  writer.u16(authorities.length);
  writer.u16(additionals.length + (request.edns === undefined ? 0 : 1));
  writer.question(request.question);
  writer.u16(request.question.type);
  writer.u16(request.question.class);
  for (const section of [answers, authorities, additionals]) for (const record of section) writeRecord(writer, record);
  if (request.edns !== undefined) writeOpt(writer, request.edns, options.isForSubnet);
  return writer.bytes();
}

function flagsOf(request: DnsRequest, options: EncodeOptions): number {
  let flags = 0x8000 | request.echoedFlags | options.rcode;
  if (options.authoritative) flags |= 0x0400;
  if (options.truncated) flags |= 0x0200;
  if (options.recursionAvailable) flags |= 0x0080;
  return flags;
}

function writeRecord(writer: Writer, record: DnsRecord): void {
  const { name, fields, data } = wireRecordOf(record);
  writer.name(name, true);
  writer.append(fields);
  const lengthAt = writer.length;
  writer.u16(0);
  for (const part of data) {
    if (part instanceof Uint8Array) writer.append(part);
    else writer.name(part.name, part.mayCompress);
  }
  writer.patchU16(lengthAt, writer.length - lengthAt - 2);
}

function writeOpt(writer: Writer, edns: NonNullable<DnsRequest['edns']>, isForSubnet: boolean): void {
  writer.u8(0);
  writer.u16(TYPE.OPT);
  writer.u16(edns.udpSize);
  writer.u32(0);
  if (edns.subnet === undefined) {
    writer.u16(0);
    return;
  }
  writer.u16(8 + edns.subnet.address.length);
  writer.u16(OPTION_CLIENT_SUBNET);
  writer.u16(4 + edns.subnet.address.length);
  writer.u16(edns.subnet.family);
  writer.u8(edns.subnet.sourcePrefix);
  writer.u8(isForSubnet ? edns.subnet.sourcePrefix : 0);
  for (const octet of edns.subnet.address) writer.u8(octet);
}

/** A growing message with name compression (RFC 1035 4.1.4). */
class Writer {
  #buffer = Buffer.allocUnsafe(512);
  #length = 0;
  readonly #compress: boolean;
  readonly #names = new Map<string, number>();

  constructor(compress: boolean) {
    this.#compress = compress;
  }

  get length(): number {
    return this.#length;
  }

  bytes(): Buffer {
    return this.#buffer.subarray(0, this.#length);
  }

  u8(value: number): void {
    this.#reserve(1);
    this.#buffer[this.#length++] = value;
  }

  u16(value: number): void {
    this.#reserve(2);
    this.#length = this.#buffer.writeUInt16BE(value & 0xffff, this.#length);
  }

  u32(value: number): void {
    this.#reserve(4);
    this.#length = this.#buffer.writeUInt32BE(value >>> 0, this.#length);
  }

  patchU16(at: number, value: number): void {
    this.#buffer.writeUInt16BE(value, at);
  }

  /** Writes the question with its bytes unchanged. Later names do not point to a question that is no valid text. */
  question(question: Question): void {
    const name = wireQuestionOf(question);
    if (name instanceof Uint8Array) this.append(name);
    else this.name(name, false);
  }

  /** Writes a name. Later names may point to it, whether it may be compressed itself or not. */
  name(name: WireName, mayCompress: boolean): void {
    for (const { bytes, suffix } of name) {
      const known = this.#names.get(suffix);
      if (known !== undefined && mayCompress && this.#compress) {
        this.u16(0xc000 | known);
        return;
      }
      if (known === undefined && this.#length <= MAX_POINTER) this.#names.set(suffix, this.#length);
      this.append(bytes);
    }
    this.u8(0);
  }

  append(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#buffer.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  #reserve(count: number): void {
    if (this.#length + count <= this.#buffer.length) return;
    const larger = Buffer.allocUnsafe(Math.max(this.#buffer.length * 2, this.#length + count));
    this.#buffer.copy(larger, 0, 0, this.#length);
    this.#buffer = larger;
  }
}
