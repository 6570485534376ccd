import { type KeyringOperation, type KeyringReport, LictorError, Secret } from '@lictor/protocol/internal';
import type { AsyncReadEndpoints } from '../types.ts';

/** The answers of a pool's members to a keyring operation. */
export interface KeyringAnswers {
  /** The number of members that were asked. */
  readonly members: number;
  readonly answered: number;
  /** Error messages by member name. */
  readonly errors: ReadonlyMap<string, string>;
  /** The number of members that have each key, by base64 key. Only `list` fills it. */
  readonly keys: ReadonlyMap<string, number>;
  readonly primaryKeys: ReadonlyMap<string, number>;
}

/** Changes and lists the gossip keys on all members of one pool. */
export interface PoolKeyring {
  /** `list` ignores `key`. @throws Error when the operation could not be sent to the members */
  perform(operation: KeyringOperation, key: Secret, relays: number): Promise<KeyringAnswers>;
}

export interface GossipKeyrings {
  readonly lan: PoolKeyring;
  /** Undefined without a WAN pool. */
  readonly wan: PoolKeyring | undefined;
}

const MAX_RELAYS = 5;
const NO_ANSWERS: KeyringAnswers = { members: 0, answered: 0, errors: new Map(), keys: new Map(), primaryKeys: new Map() };

/** The endpoint behind /v1/operator/keyring. */
export function createOperatorKeyringAsyncReads(keyrings: GossipKeyrings) {
  return {
    'Operator.Keyring': async ({ operation, key, relays, wan }, { datacenter, logger }) => {
      if (!Number.isInteger(relays) || relays < 0 || relays > MAX_RELAYS)
        throw new LictorError('invalid-argument', `the relay factor must be between 0 and ${MAX_RELAYS}`);
      if (operation !== 'list') logger.info('an operator changes the gossip keys', { operation });
      const secret = new Secret(key);
      const ask = async (pool: PoolKeyring, isWan: boolean): Promise<KeyringReport> => {
        try {
          const answers = await pool.perform(operation, secret, relays);
          return report(answers, errorOf(answers), isWan, datacenter);
        } catch (thrown) {
          return report(NO_ANSWERS, LictorError.from(thrown).message, isWan, datacenter);
        }
      };
      const pools = [...(wan && keyrings.wan !== undefined ? [ask(keyrings.wan, true)] : []), ask(keyrings.lan, false)];
      return { index: 1, value: await Promise.all(pools) };
    },
  } satisfies AsyncReadEndpoints;
}

/** The keyrings of a server without gossip: each pool has one member and no encryption. The messages are Serf's. */
export function singleServerKeyrings(nodeName: string, datacenter: string): GossipKeyrings {
  const pool = (name: string): PoolKeyring => ({
    perform: async (operation) => {
      const text = operation === 'list' ? 'Keyring is empty (encryption not enabled)' : 'No keyring to modify (encryption not enabled)';
      return { ...NO_ANSWERS, members: 1, answered: 1, errors: new Map([[name, text]]) };
    },
  });
  return { lan: pool(nodeName), wan: pool(`${nodeName}.${datacenter}`) };
}

/** Returns an empty string when all members succeeded. */
function errorOf({ members, answered, errors }: KeyringAnswers): string {
  if (errors.size > 0) return `${errors.size}/${members} nodes reported failure`;
  return answered < members ? `${answered}/${members} nodes reported success` : '';
}

function report({ members, errors, keys, primaryKeys }: KeyringAnswers, error: string, isWan: boolean, datacenter: string): KeyringReport {
  return {
    WAN: isWan,
    Datacenter: datacenter,
    Messages: Object.fromEntries(errors),
    Keys: Object.fromEntries(keys),
    PrimaryKeys: Object.fromEntries(primaryKeys),
    NumNodes: members,
    Error: error,
  };
}
