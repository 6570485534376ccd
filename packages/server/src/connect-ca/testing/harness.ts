import { seededRandom, silentMetrics } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { allowAll } from '@lictor/mesh/internal';
import {
  type BuiltinCaDependencies,
  type CaProviderFactory,
  createCsr,
  generatePrivateKey,
  type PrivateKey,
  type SpiffeId,
  splitPemBundle,
  TrustBundle,
  verifyPeer,
} from '@lictor/pki/internal';
import type { CaConfigurationRequest, CaRoot } from '@lictor/protocol/internal';
import { afterEach, beforeEach, expect } from 'vitest';
import { connectCaCommands } from '../../fsm/commands/connect-ca.ts';
import { FEATURE_LEVEL_RAISE, systemCommands } from '../../fsm/commands/system.ts';
import { FEATURE_LEVEL } from '../../fsm/features.ts';
import { caProviderTable } from '../../state/tables/connect-ca.ts';
import { createTestStore, type TestStore } from '../../testing/store.ts';
import { ConnectCa, type ConnectCaConfig } from '../manager.ts';
import { type CaProvidersDeps, createReplicatedCaStore } from '../providers.ts';
import { readActiveRoot, readCaConfig, readCaRoots } from '../roots.ts';

type Providers = ReadonlyMap<string, CaProviderFactory>;

export interface CaHarness extends TestStore {
  readonly clock: FakeClock;
  readonly logger: MemoryLogger;
  readonly gauges: Map<string, number>;
  readonly deps: CaProvidersDeps;
  /** Set to make proposals of a type fail. */
  readonly failing: Set<string>;
  /** Called just before a proposal of the given type. */
  readonly before: Map<string, () => void>;
  /** The CA of another leader with the same state. */
  createCa(config?: Partial<ConnectCaConfig>, providers?: (dependencies: BuiltinCaDependencies) => Providers): ConnectCa;
  /** Lets the CA use the commands of this version. The store begins at the level of the first release. */
  raiseFeatureLevel(): void;
  roots(): readonly CaRoot[];
  activeRoot(): CaRoot;
  trustDomain(): string;
  bundle(rootPem?: string): TrustBundle;
  serviceId(service: string): SpiffeId;
  csr(id: SpiffeId, key?: PrivateKey): Promise<string>;
}

/** A CA with a store but without consensus: each proposal is applied at once. */
export function createCaHarness(): CaHarness {
  const testStore = createTestStore({ ...connectCaCommands, ...systemCommands });
  const clock = new FakeClock();
  const logger = new MemoryLogger();
  const gauges = new Map<string, number>();
  const failing = new Set<string>();
  const before = new Map<string, () => void>();
  const random = seededRandom(1);
  const deps: CaProvidersDeps = {
    clock,
    logger,
    random,
    metrics: { ...silentMetrics, setGauge: (name, value) => void gauges.set(name, value) },
    reader: () => testStore.reader(),
    propose: async (type, body) => {
      before.get(type)?.();
      if (failing.has(type)) throw new Error(`${type} was made to fail by the test`);
      const result = testStore.apply<never>(type, body, clock.now());
      return { index: testStore.store.appliedIndex, result };
    },
  };
  const trustDomain = (): string => `${readCaConfig(testStore.reader())?.ClusterID}.consul`;
  const activeRoot = (): CaRoot => {
    const root = readActiveRoot(testStore.reader());
    if (root === undefined) throw new Error('no active root');
    return root;
  };
  return {
    ...testStore,
    clock,
    logger,
    gauges,
    deps,
    failing,
    before,
    createCa: (config = {}, providers) => {
      const dependencies = { ...deps, store: createReplicatedCaStore(deps) };
      return new ConnectCa({ datacenter: 'dc1', caConfig: null, ...config }, { ...deps, caProviders: providers?.(dependencies) });
    },
    raiseFeatureLevel: () => void testStore.apply(FEATURE_LEVEL_RAISE, { level: FEATURE_LEVEL }),
    roots: () => readCaRoots(testStore.reader()),
    activeRoot,
    trustDomain,
    bundle: (rootPem = activeRoot().RootCert) => new TrustBundle([{ trustDomain: trustDomain(), rootPems: [rootPem] }]),
    serviceId: (service) => ({
      kind: 'service',
      trustDomain: trustDomain(),
      partition: 'default',
      namespace: 'default',
      datacenter: 'dc1',
      service,
    }),
    csr: async (id, key) => createCsr({ id, key: key ?? (await generatePrivateKey()) }),
  };
}

/** The harness and CA of the running test. A test may replace `ca`, to have another configuration or leader. */
export class TestCaFixture {
  harness = createCaHarness();
  ca = this.harness.createCa();

  /** Has a leaf signed, and returns its chain as DER. */
  async leafFor(service: string): Promise<readonly Buffer[]> {
    const { value } = await this.ca.sign(await this.harness.csr(this.harness.serviceId(service)), allowAll);
    return splitPemBundle(value.CertPEM);
  }

  /** Whether a peer that knows only this root accepts the chain. Default: the active root. */
  isTrusted(chain: readonly Buffer[], rootPem?: string): boolean {
    const [leafDer = Buffer.alloc(0), ...intermediatesDer] = chain;
    return verifyPeer({ leafDer, intermediatesDer, roots: this.harness.bundle(rootPem), nowMs: this.harness.clock.now() }).ok;
  }

  /** The number of private keys that the built-in provider has stored. */
  providerRecords(): number {
    return [...this.harness.reader().scan(caProviderTable)].length;
  }
}

/** Gives each test of the file a new CA, and checks afterwards that stopping it leaves no timer. */
export function useTestCa(): TestCaFixture {
  const fixture = new TestCaFixture();
  beforeEach(() => {
    fixture.harness = createCaHarness();
    fixture.ca = fixture.harness.createCa();
  });
  afterEach(() => {
    fixture.ca.stop();
    expect(fixture.harness.clock.pendingTimers).toBe(0);
  });
  return fixture;
}

/** A body for `PUT /v1/connect/ca/configuration`. */
export function caRequest(config: Readonly<Record<string, unknown>>, more: Partial<CaConfigurationRequest> = {}): CaConfigurationRequest {
  return { Provider: 'consul', Config: config, State: {}, ForceWithoutCrossSigning: false, ...more };
}
