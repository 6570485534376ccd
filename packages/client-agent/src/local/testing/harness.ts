import { type FakeHandlers, FakeServerRpc, readReply, writeReply } from '@lictor/api/internal/testing';
import { seededRandom, silentMetrics } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import type { RuntimeConfig } from '@lictor/config/internal';
import { createTestConfig } from '@lictor/config/internal/testing';
import {
  decode,
  type HealthCheck,
  type NodeService,
  type Secret,
  type ServiceDefinition,
  serviceDefinition,
} from '@lictor/protocol/internal';
import { type Agent, createAgent } from '../../agent.ts';

/** The catalog of one node, for anti-entropy and central configuration. */
export class FakeCatalog {
  node: { ID: string; Address: string; TaggedAddresses: Record<string, string> | null; Meta: Record<string, string> | null } | null = null;
  readonly services = new Map<string, NodeService>();
  readonly checks = new Map<string, HealthCheck>();
  /** When set, all reads and writes fail with it. */
  failure: Error | undefined;
  /** Returns the error with which a single call fails. */
  refusalOf: ((request: object, token: Secret | undefined) => Error | undefined) | undefined;
  resolved: Record<string, unknown> = {};
  resolvedIndex = 5;
  readonly #waiting = new Set<() => void>();

  readonly handlers: FakeHandlers = {
    'Catalog.Register': (request, { token }) => {
      this.#mayFail(request, token);
      if (!request.SkipNodeUpdate || this.node === null) {
        this.node = { ID: request.ID, Address: request.Address, TaggedAddresses: request.TaggedAddresses, Meta: request.NodeMeta };
      }
      if (request.Service !== undefined) {
        // Rows in the real catalog contain the node's name.
        const row = { ...structuredClone(request.Service), Node: request.Node };
        this.services.set(request.Service.ID, row as NodeService);
      }
      for (const check of request.Checks) this.checks.set(check.CheckID, structuredClone({ ...check, Definition: {} }) as HealthCheck);
      return writeReply(undefined);
    },
    'Catalog.Deregister': (request, { token }) => {
      this.#mayFail(request, token);
      if (request.ServiceID !== '') {
        this.services.delete(request.ServiceID);
        for (const [id, check] of this.checks) if (check.ServiceID === request.ServiceID) this.checks.delete(id);
      }
      if (request.CheckID !== '') this.checks.delete(request.CheckID);
      return writeReply(undefined);
    },
    'Catalog.NodeServices': (request, { token }) => {
      this.#mayFail(request, token);
      if (this.node === null) return readReply(null);
      const Node = { ...this.node, Node: 'test', Datacenter: 'dc1', CreateIndex: 1, ModifyIndex: 1 };
      return readReply({ Node, Services: Object.fromEntries(this.services) });
    },
    'Health.NodeChecks': (request, { token }) => {
      this.#mayFail(request, token);
      return readReply([...this.checks.values()]);
    },
    'ConfigEntry.ResolveServiceConfig': async (_request, { query, signal }) => {
      while ((query?.minIndex ?? 0) >= this.resolvedIndex) {
        await new Promise<void>((resolve, reject) => {
          this.#waiting.add(resolve);
          signal?.addEventListener('abort', () => reject(new Error('gone')), { once: true });
        });
      }
      const none = { proxyConfig: this.resolved, upstreamConfigs: {}, meshGateway: { Mode: '' }, expose: { Checks: false, Paths: [] } };
      const rest = { mode: '', transparentProxy: { OutboundListenerPort: 0, DialedDirectly: false }, mutualTlsMode: '' };
      return readReply({ ...none, ...rest }, { index: this.resolvedIndex });
    },
  };

  setCentralConfig(config: Record<string, unknown>): void {
    this.resolved = config;
    this.resolvedIndex += 1;
    for (const wake of this.#waiting) wake();
    this.#waiting.clear();
  }

  #mayFail(request: object, token: Secret | undefined): void {
    const failure = this.failure ?? this.refusalOf?.(request, token);
    if (failure !== undefined) throw failure;
  }
}

export interface TestAgent {
  readonly agent: Agent;
  readonly clock: FakeClock;
  readonly catalog: FakeCatalog;
  readonly server: FakeServerRpc;
  readonly logger: MemoryLogger;
  /** The configuration, or the error, of the next reload. */
  nextConfig: RuntimeConfig | Error;
  /** Waits until all running work has finished, while the clock stands still. */
  settle(): Promise<void>;
  /** Tells the agent that a new server has joined. */
  findServers(): void;
}

/** A real agent with a catalog in memory and a manual clock. */
export function createTestAgent(config: Partial<RuntimeConfig> = {}, catalog = new FakeCatalog()): TestAgent {
  const clock = new FakeClock();
  const logger = new MemoryLogger('agent');
  const server = new FakeServerRpc(catalog.handlers);
  const initial = createTestConfig(config);
  const serverListeners = new Set<() => void>();
  const test: TestAgent = {
    clock,
    catalog,
    server,
    logger,
    nextConfig: initial,
    settle: async () => {
      for (let turn = 0; turn < 5; turn++) await clock.advance(0);
    },
    findServers: () => serverListeners.forEach((listener) => listener()),
    agent: createAgent(initial, {
      server,
      clock,
      random: seededRandom(5),
      logger,
      metrics: silentMetrics,
      version: '1.21.0',
      onServersFound: (listener) => {
        serverListeners.add(listener);
        return () => serverListeners.delete(listener);
      },
      loadConfig: () => {
        if (test.nextConfig instanceof Error) throw test.nextConfig;
        return test.nextConfig;
      },
    }),
  };
  return test;
}

/** Decodes a service as a configuration file defines it. */
export function serviceOf(fields: Readonly<Record<string, unknown>>): ServiceDefinition {
  return decode(serviceDefinition, fields, { unknownKeys: 'error', weak: true });
}
