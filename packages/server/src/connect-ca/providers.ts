import type { Random } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import {
  BUILTIN_PROVIDER,
  BuiltinCaProvider,
  type BuiltinCaRecord,
  type BuiltinCaStore,
  type CaProviderFactory,
  createCaProvider,
} from '@lictor/pki/internal';
import { LictorError, Secret } from '@lictor/protocol/internal';
import type { LeaderTaskDeps } from '../consensus/leader-task.ts';
import {
  CA_DELETE_PROVIDER_RECORD,
  CA_NEXT_SERIAL,
  CA_SET_PROVIDER_RECORD,
  type ProviderRecordBody,
  type ProviderRecordId,
} from '../fsm/commands/connect-ca.ts';
import { caProviderTable } from '../state/tables/connect-ca.ts';
import { GuardedProvider } from './guarded-provider.ts';
import type { SecretKeys } from './secrets.ts';

export interface CaProvidersDeps extends LeaderTaskDeps {
  readonly random: Random;
  /** The providers besides the built-in one, by name. */
  readonly caProviders?: ReadonlyMap<string, CaProviderFactory> | undefined;
}

/** The CA providers that a configuration can name on this server: the built-in one, and those that were passed to the server. */
export class CaProviders {
  readonly #deps: CaProvidersDeps;
  readonly #factories: ReadonlyMap<string, CaProviderFactory>;
  readonly #secretKeys = new Map<string, SecretKeys>();

  /** @throws LictorError `invalid-argument` when a passed provider has the name of the built-in one, whose stored root it cannot use */
  constructor(deps: CaProvidersDeps) {
    if (deps.caProviders?.has(BUILTIN_PROVIDER) === true) {
      throw new LictorError('invalid-argument', `caProviders: "${BUILTIN_PROVIDER}" is the name of the built-in provider`);
    }
    const builtin: CaProviderFactory = () => new BuiltinCaProvider({ ...deps, store: createReplicatedCaStore(deps) });
    this.#deps = deps;
    this.#factories = new Map([[BUILTIN_PROVIDER, builtin], ...(deps.caProviders ?? [])]);
  }

  /** Creates an instance whose calls end with `leadership`. @throws PkiError `invalid-config` for an unknown name */
  create(name: string, leadership: AbortSignal): GuardedProvider {
    return new GuardedProvider(name, createCaProvider(this.#factories, name), { ...this.#deps, leadership });
  }

  /** Reads the secret keys from an instance that is never configured, because followers also answer requests for the configuration. */
  secretKeysOf(name: string): SecretKeys {
    const factory = this.#factories.get(name);
    if (factory !== undefined && !this.#secretKeys.has(name)) this.#secretKeys.set(name, factory().secretConfigKeys);
    return this.#secretKeys.get(name);
  }
}

/** Stores the built-in provider's records in the replicated state. Private keys are in plain text there: in the log, the table and snapshots. */
export function createReplicatedCaStore(deps: Pick<LeaderTaskDeps, 'clock' | 'reader' | 'propose'>): BuiltinCaStore {
  const signatures = new SliceQueue(deps.clock);
  return {
    load: (id): BuiltinCaRecord | undefined => {
      const row = deps.reader().peek(caProviderTable, id);
      return row === undefined ? undefined : { id, privateKey: new Secret(row.PrivateKey), rootCert: row.RootCert };
    },
    save: async ({ id, privateKey, rootCert }) => {
      const body: ProviderRecordBody = { id, privateKey: privateKey.reveal(), rootCert };
      await deps.propose(CA_SET_PROVIDER_RECORD, body);
    },
    remove: async (id) => {
      const body: ProviderRecordId = { id };
      await deps.propose(CA_DELETE_PROVIDER_RECORD, body);
    },
    nextSerial: async () => {
      const { result } = await deps.propose<number>(CA_NEXT_SERIAL, {});
      // One batch of the log has many serial numbers, and each is followed by a signature of up to several milliseconds.
      await signatures.turn();
      return result;
    },
  };
}
