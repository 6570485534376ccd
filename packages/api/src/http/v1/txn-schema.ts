import { LictorError, node, registerCheck, registerService, schema } from '@lictor/protocol/internal';

const { bytes, object, string, integer, list, optional, uint64, unknown } = schema;

const kvOperation = object({
  Verb: string(),
  Key: string(),
  Value: bytes(),
  /** JSON digits beyond 2^53 arrive as bigints (`parseTxnJson`). */
  Flags: uint64(),
  Index: integer(0),
  Session: string(),
  Namespace: string(),
  Partition: string(),
});

const sentNode = object({ ...node.fields, PeerName: string(), Partition: string() });
const sentService = object({ ...registerService.fields, ContentHash: string(), Datacenter: string() });

/** The body of PUT /v1/txn. Each operation has exactly one member. */
export const txnBody = list(
  object({
    KV: optional(kvOperation),
    Node: optional(object({ Verb: string(), Node: sentNode })),
    Service: optional(object({ Verb: string(), Node: string(), Service: sentService })),
    Check: optional(object({ Verb: string(), Check: registerCheck })),
    Session: optional(unknown()),
  }),
);
export type TxnBodyOperation = schema.Infer<typeof txnBody>[number];

/** Parses JSON and keeps integers beyond 2^53 as bigints. Only texts with such digits take the slower path. */
export function parseTxnJson(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text) as unknown;
  const revive = (_key: string, value: unknown, context?: { readonly source?: string }): unknown => {
    if (typeof value !== 'number' || Number.isSafeInteger(value)) return value;
    return context?.source !== undefined && /^\d{1,20}$/.test(context.source) ? BigInt(context.source) : value;
  };
  return JSON.parse(text, revive) as unknown;
}

export function txnFailed(reason: string): LictorError {
  return new LictorError('invalid-argument', `Failed to parse body: ${reason}`);
}
