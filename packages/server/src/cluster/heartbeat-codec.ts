import { messageOf } from '@lictor/base';
import { decode, LictorError, schema } from '@lictor/protocol/internal';
import { MAX_MEMBERS, type ServerHeartbeat } from './member-table.ts';

export const MAX_HEARTBEAT_BYTES = 256 * 1024;

const { boolean, integer, list, object, string } = schema;
const MAX_PORT = 65_535;
const member = object({
  id: string(),
  name: string(),
  datacenter: string(),
  rpcAddress: string(),
  bootstrapExpect: integer(0, 1000),
  isBootstrap: boolean(),
  version: string(),
  grpcPort: integer(0, MAX_PORT),
  grpcTlsPort: integer(0, MAX_PORT),
  featureLevel: integer(0),
  clusterId: string(),
  incarnation: integer(0),
  hasLeft: boolean(),
});
const heartbeat = object({ from: member, known: list(member, MAX_MEMBERS), alive: list(string(), MAX_MEMBERS + 1) });

export function encodeHeartbeat(value: ServerHeartbeat): Buffer {
  return Buffer.from(JSON.stringify(value));
}

/** @throws LictorError `invalid-argument` */
export function decodeHeartbeat(bytes: Uint8Array): ServerHeartbeat {
  try {
    if (bytes.length > MAX_HEARTBEAT_BYTES) throw new Error('too large');
    const value = decode(heartbeat, JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes)));
    if ([value.from, ...value.known].some(({ id, name }) => id === '' || name === '')) throw new Error('a server without id or name');
    return value;
  } catch (thrown) {
    const why = messageOf(thrown);
    throw new LictorError('invalid-argument', `not a server heartbeat: ${why}`, { cause: thrown });
  }
}
