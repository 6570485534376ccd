import { isObject } from '@lictor/base';
import { decode, LictorError, schema } from '@lictor/protocol/internal';
import { exportedInstance } from '../fsm/catalog/imported.ts';
import { decodeMsgpack } from '../msgpack/codec.ts';
import { checkMsgpack } from '../msgpack/measure.ts';
import { clusterIdentity, serviceOffer } from '../state/tables/peerings.ts';
import { BATCH_SIZE, MAX_INSTANCES_PER_SERVICE, MAX_MESSAGE_BYTES, MAX_SERVICES } from './limits.ts';

const { list, object, string } = schema;

/**
 * The messages between the leaders of two peers, each a msgpack map with its `type`. The dialler begins with `exchange` or `open`. After `opened` both
 * sides send all that they export, and then the changes. Later versions may add fields and types, which this one ignores.
 */
const MESSAGES = {
  /** Trades the secret of a token for a stream secret. */
  exchange: object({ peerId: string(), secret: string(), cluster: clusterIdentity }),
  exchanged: object({ secret: string() }),
  open: object({ peerId: string(), secret: string() }),
  opened: object({}),
  /** A final refusal of `exchange` or `open`: repeating the request would not help. */
  refused: object({ reason: string() }),
  cluster: object({ roots: list(string()), addresses: list(string()) }),
  /** The names of all exported services. The receiver removes imported services that are not listed. */
  exports: object({ services: list(string(), MAX_SERVICES) }),
  /** One exported service, with the keys of all its instances. The receiver removes instances that are not listed. */
  service: object({ offer: serviceOffer, keys: list(string(), MAX_INSTANCES_PER_SERVICE) }),
  /** New and changed instances of a service that a `service` message has announced. */
  instances: object({ service: string(), instances: list(exportedInstance, BATCH_SIZE) }),
  heartbeat: object({}),
  /** The sender has deleted the peering. */
  terminate: object({}),
  /** Stands for any message type that a later version adds. */
  unknown: object({}),
};

type MessageType = keyof typeof MESSAGES;
export type PeeringMessage<Type extends MessageType = MessageType> = {
  [Each in Type]: { readonly type: Each } & schema.Immutable<schema.Infer<(typeof MESSAGES)[Each]>>;
}[Type];

/**
 * Decodes a message and checks its size and types. Errors quote nothing of the message, because it may contain a secret.
 * @throws LictorError
 */
export function parsePeeringMessage(bytes: Uint8Array, maxValues: number): PeeringMessage {
  const problem = bytes.length > MAX_MESSAGE_BYTES ? 'too large' : checkMsgpack(bytes, maxValues);
  const value = problem === undefined ? decodeMsgpack(bytes) : undefined;
  if (!isObject(value) || typeof value.type !== 'string') throw malformed(problem ?? 'no type');
  const type = Object.hasOwn(MESSAGES, value.type) ? (value.type as MessageType) : 'unknown';
  try {
    return { ...decode<object>(MESSAGES[type], value), type } as PeeringMessage;
  } catch {
    throw malformed(`a field of "${type}" has the wrong type or is over its limit`);
  }
}

function malformed(reason: string): LictorError {
  return new LictorError('invalid-argument', `malformed message from peer: ${reason}`);
}
