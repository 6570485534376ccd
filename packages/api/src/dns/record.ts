const MAX_NAME_BYTES = 253;
const MAX_LABEL_BYTES = 63;

/** True when a message can contain the name (RFC 1035 section 2.3.4) and resolvers accept it: host names have no blanks. */
export function isWritableName(name: string): boolean {
  const isLabel = (label: string): boolean => /^[^\0-\x20\x7f]+$/.test(label) && Buffer.byteLength(label) <= MAX_LABEL_BYTES;
  return Buffer.byteLength(name) <= MAX_NAME_BYTES && name.split('.').every(isLabel);
}

/** RFC 1035, 2782, 3596: the types that the catalog has answers for. */
export const TYPE = { A: 1, NS: 2, CNAME: 5, SOA: 6, PTR: 12, TXT: 16, AAAA: 28, SRV: 33, OPT: 41, AXFR: 252, ANY: 255 } as const;
export const CLASS_IN = 1;
export const RCODE = { NOERROR: 0, FORMERR: 1, SERVFAIL: 2, NXDOMAIN: 3, NOTIMP: 4, REFUSED: 5 } as const;

interface RecordBase {
  /** The name without a final dot. */
  readonly name: string;
  readonly ttlSeconds: number;
}

export interface SoaData {
  readonly primary: string;
  readonly mailbox: string;
  readonly serial: number;
  readonly refresh: number;
  readonly retry: number;
  readonly expire: number;
  readonly minTtl: number;
}

export type DnsRecord =
  | (RecordBase & { readonly type: 'A' | 'AAAA'; readonly address: string })
  | (RecordBase & { readonly type: 'CNAME' | 'NS' | 'PTR'; readonly target: string })
  | (RecordBase & {
      readonly type: 'SRV';
      readonly priority: number;
      readonly weight: number;
      readonly port: number;
      readonly target: string;
    })
  | (RecordBase & { readonly type: 'TXT'; readonly texts: readonly string[] })
  | (RecordBase & { readonly type: 'SOA'; readonly soa: SoaData });

export type AliasRecord = RecordBase & { readonly type: 'CNAME'; readonly target: string };

/** An answer with its records in the additional section, which are kept or dropped together. */
export interface AnswerRecord {
  readonly record: DnsRecord;
  readonly additionals: readonly DnsRecord[];
  /** Further records for the additional section. They are only included when there is room. */
  readonly metadata?: readonly DnsRecord[];
}

export interface Resolution {
  readonly rcode: number;
  readonly answers: readonly AnswerRecord[];
  readonly authorities: readonly DnsRecord[];
  /** Possible targets of a CNAME. A name has one CNAME and no other records (RFC 1034 section 3.6.2), so one of them is chosen later. */
  readonly aliases?: readonly AliasRecord[];
  /** True when other client subnets may get another answer (RFC 7871 section 7.2.1). */
  readonly isForSubnet?: boolean;
  /**
   * Present when the records follow from one read and the configuration alone, so that they may be cached. It says whether each client gets
   * them in another order.
   */
  readonly order?: 'fixed' | 'random' | undefined;
}

export interface Question {
  readonly name: string;
  /** The name's bytes, which the answer repeats unchanged. */
  readonly encodedName: Uint8Array;
  readonly type: number;
  readonly class: number;
}

/** The EDNS client subnet (RFC 7871), which the answer repeats. */
export interface ClientSubnet {
  readonly family: number;
  readonly sourcePrefix: number;
  readonly address: Uint8Array;
}

/** The flags that an answer repeats: opcode, RD and CD (RFC 1035 section 4.1.1, RFC 4035 section 3.1.6). */
export const ECHOED_FLAGS = 0x7910;

export interface DnsRequest {
  readonly id: number;
  /** The request's flags that the answer repeats (`ECHOED_FLAGS`). */
  readonly echoedFlags: number;
  readonly question: Question;
  /** Present when the request has an OPT record. */
  readonly edns?: { readonly udpSize: number; readonly subnet?: ClientSubnet };
}
