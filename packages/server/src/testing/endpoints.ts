import { seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { allowAll, type Authorizer } from '@lictor/mesh/internal';
import {
  decode,
  type DecodeOptions,
  type ReadMethod,
  type RegisterRequest,
  registerRequest,
  type RpcRequest,
  type RpcValue,
  rulesOf,
  type WriteMethod,
} from '@lictor/protocol/internal';
import { COMMAND_HANDLERS } from '../fsm/commands/index.ts';
import { FEATURE_LEVEL, featureLevelRow } from '../fsm/features.ts';
import { enforceAclRule } from '../rpc/method.ts';
import { createConfigEntryWrites } from '../rpc/endpoints/config-entry.ts';
import { EntryWriteOrder } from '../rpc/entry-write-order.ts';
import type { ReadEndpoint, WriteContext, WriteEndpoint } from '../rpc/types.ts';
import { StateStore } from '../state/store.ts';
import { systemMetadataTable } from '../state/tables/system.ts';
import type { Dependencies } from '../state/types.ts';
import { createTestStore, type TestStore } from './store.ts';

export interface Answer<Value> {
  readonly value: Value;
  readonly index: number;
  readonly isFiltered: boolean;
  readonly dependencies: Dependencies;
}

/**
 * Calls endpoints with a store, but without consensus or dispatcher. A read is one evaluation, and a write one log entry. The method's ACL
 * rule is enforced first.
 */
export interface EndpointHarness extends TestStore {
  read<M extends ReadMethod>(method: M, endpoint: ReadEndpoint<M>, request: RpcRequest<M>, authorizer?: Authorizer): Answer<RpcValue<M>>;
  call<M extends WriteMethod>(method: M, endpoint: WriteEndpoint<M>, request: RpcRequest<M>, authorizer?: Authorizer): Promise<RpcValue<M>>;
}

const DATACENTER = 'dc1';

export function createEndpointHarness(store = storeOfNewCluster()): EndpointHarness {
  const testStore = createTestStore(COMMAND_HANDLERS, store);
  const clock = new FakeClock();
  const random = seededRandom(1);
  const context = (authorizer: Authorizer): WriteContext => ({
    authorizer,
    options: {},
    datacenter: DATACENTER,
    clock,
    random,
    logger: silentLogger,
    metrics: silentMetrics,
    reader: () => testStore.reader(),
    propose: (type, body) =>
      new Promise((resolve) => {
        const result = testStore.apply<never>(type, body);
        resolve({ index: testStore.store.appliedIndex, result });
      }),
  });
  return {
    ...testStore,
    read: (method, endpoint, request, authorizer = allowAll) => {
      enforceAclRule(rulesOf(method)?.acl ?? fail(method), request, { authorizer });
      const reader = testStore.reader();
      let isFiltered = false;
      const noteFiltered = (): void => {
        isFiltered = true;
      };
      const value = endpoint(reader, request, { authorizer, datacenter: DATACENTER, noteFiltered });
      return { value, index: reader.resultIndex(), isFiltered, dependencies: reader.dependencies() };
    },
    call: async (method, endpoint, request, authorizer = allowAll) => {
      enforceAclRule(rulesOf(method)?.acl ?? fail(method), request, { authorizer });
      return (await endpoint(request, context(authorizer))).value;
    },
  };
}

/** An empty state at index 0 in which all replicated features are switched on, as in a cluster without earlier versions. */
export function storeOfNewCluster(): StateStore {
  const first = new StateStore();
  first.apply(1, 0, (txn) => txn.put(systemMetadataTable, featureLevelRow(FEATURE_LEVEL)) !== undefined);
  const store = new StateStore();
  store.replace(first.snapshot().tables, 0);
  return store;
}

function fail(method: string): never {
  throw new Error(`no rules for ${method}`);
}

const LENIENT: DecodeOptions = {};

/** A registration as `PUT /v1/catalog/register` decodes it. */
export function registration(body: Readonly<Record<string, unknown>>): RegisterRequest {
  return decode(registerRequest, { Address: '10.0.0.1', ...body }, LENIENT);
}

export const configEntryWrites = createConfigEntryWrites(new EntryWriteOrder());
