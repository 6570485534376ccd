import { memoised } from '@lictor/base';
import { type EncodeOptions, encodeResponse } from './encode.ts';
import { type AnswerRecord, type DnsRecord, type DnsRequest, type Resolution, TYPE } from './record.ts';

const DEFAULT_UDP_BYTES = 512;
const MAX_TCP_BYTES = 65_535;
/** The largest UDP payload: 65,535 bytes without the longest IP header (60 bytes) and the UDP header. */
const MAX_UDP_BYTES = 65_467;
/** The most answers for a client without EDNS, even with a higher udp_answer_limit, as in Consul. */
const MAX_UDP_ANSWERS = 8;

export interface FitOptions {
  readonly transport: 'udp' | 'tcp';
  readonly udpAnswerLimit: number;
  /** 0 means no limit. */
  readonly aRecordLimit: number;
  readonly enableTruncate: boolean;
  readonly compress: boolean;
  readonly authoritative: boolean;
  readonly recursionAvailable: boolean;
}

/**
 * Encodes as many records as the limits and the size of the message allow. Metadata is dropped first, then the authority section, then
 * answers with the addresses of their targets.
 */
export function fitResponse(request: DnsRequest, resolution: Resolution, options: FitOptions): Buffer {
  const wanted = wantedAnswers(request, aliasesFirst(distinctBy(resolution.answers, ({ record }) => record)), options);
  const allowed = wanted.slice(0, allowedCount(request, wanted, options));
  const maxBytes = maxBytesOf(request, options.transport);
  const encode = (
    answers: readonly AnswerRecord[],
    additionals: readonly DnsRecord[] = [],
    authorities: readonly DnsRecord[] = [],
  ): Buffer => {
    const encodeOptions: EncodeOptions = {
      authoritative: options.authoritative,
      recursionAvailable: options.recursionAvailable,
      compress: options.compress,
      rcode: resolution.rcode,
      isForSubnet: resolution.isForSubnet === true,
      truncated: isTruncated(wanted, answers, options),
    };
    return encodeResponse(request, { answers: answers.map(({ record }) => record), authorities, additionals }, encodeOptions);
  };
  const whole = encode(allowed, additionalsOf(allowed, true), resolution.authorities);
  if (whole.length <= maxBytes) return whole;
  const withoutMetadata = encode(allowed, additionalsOf(allowed), resolution.authorities);
  if (withoutMetadata.length <= maxBytes) return withoutMetadata;
  let fitting = 0;
  let tooMany = allowed.length + 1;
  while (tooMany - fitting > 1) {
    const middle = (fitting + tooMany) >> 1;
    const some = allowed.slice(0, middle);
    if (encode(some, additionalsOf(some)).length <= maxBytes) fitting = middle;
    else tooMany = middle;
  }
  if (fitting > 0) return encode(allowed.slice(0, fitting), additionalsOf(allowed.slice(0, fitting)));
  const single = encode(allowed.slice(0, 1));
  return single.length <= maxBytes ? single : encode([]);
}

function wantedAnswers({ question }: DnsRequest, answers: readonly AnswerRecord[], { aRecordLimit }: FitOptions): readonly AnswerRecord[] {
  const isAddressQuery = question.type === TYPE.A || question.type === TYPE.AAAA || question.type === TYPE.ANY;
  return aRecordLimit > 0 && isAddressQuery ? answers.slice(0, aliasCount(answers) + aRecordLimit) : answers;
}

function allowedCount(request: DnsRequest, answers: readonly AnswerRecord[], { transport, udpAnswerLimit }: FitOptions): number {
  const hasLargeEdns = request.edns !== undefined && request.edns.udpSize > DEFAULT_UDP_BYTES;
  if (transport === 'tcp' || hasLargeEdns) return answers.length;
  return aliasCount(answers) + Math.min(udpAnswerLimit, MAX_UDP_ANSWERS);
}

/**
 * True when the answer has the TC bit, with which clients repeat the query over TCP: when `enable_truncate` is set, and when the remaining
 * records are useless without the missing ones.
 */
function isTruncated(wanted: readonly AnswerRecord[], sent: readonly AnswerRecord[], { transport, enableTruncate }: FitOptions): boolean {
  if (transport === 'tcp' || sent.length === wanted.length) return false;
  return enableTruncate || sent.length === aliasCount(sent);
}

/** The number of aliases before the first address. They do not count as answers, because an address needs all of them. */
function aliasCount(answers: readonly AnswerRecord[]): number {
  return answers.filter(({ record }) => record.type === 'CNAME').length;
}

function aliasesFirst(answers: readonly AnswerRecord[]): readonly AnswerRecord[] {
  const isAlias = ({ record }: AnswerRecord): boolean => record.type === 'CNAME';
  return answers.some(isAlias) ? [...answers.filter(isAlias), ...answers.filter((answer) => !isAlias(answer))] : answers;
}

/** The additional records of the answers. Instances on one node share its records. */
function additionalsOf(answers: readonly AnswerRecord[], withMetadata = false): readonly DnsRecord[] {
  const records: DnsRecord[] = [];
  for (const { additionals } of answers) records.push(...additionals);
  if (withMetadata) for (const { metadata = [] } of answers) records.push(...metadata);
  return distinctBy(records, (record) => record);
}

const identityOf = memoised((record: DnsRecord) => JSON.stringify(record));

/** Removes the items whose records are repeated. */
function distinctBy<T>(items: readonly T[], recordOf: (item: T) => DnsRecord): readonly T[] {
  if (items.length < 2) return items;
  const seen = new Set<string>();
  return items.filter((item) => seen.size < seen.add(identityOf(recordOf(item))).size);
}

function maxBytesOf(request: DnsRequest, transport: FitOptions['transport']): number {
  if (transport === 'tcp') return MAX_TCP_BYTES;
  return Math.max(DEFAULT_UDP_BYTES, Math.min(request.edns?.udpSize ?? DEFAULT_UDP_BYTES, MAX_UDP_BYTES));
}
