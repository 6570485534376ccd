import type { CheckDefinition, HealthCheck, NodeService, Secret, ServiceDefinition } from '@lictor/protocol/internal';

export interface RegisterOptions {
  /** The registration's own token, which anti-entropy uses. It is stored beside the registration and never shown. */
  readonly token: Secret;
  /** Removes checks of the service that this registration does not contain. Default: false. */
  readonly replaceExistingChecks?: boolean;
  /** Where the registration comes from. A reload replaces those from configuration files (`config`), and they are not stored. */
  readonly source: 'api' | 'config';
}

/** A service of this agent with the central configuration, as GET /v1/agent/service/:id shows it. */
export interface EffectiveService {
  readonly service: NodeService;
  /** The hexadecimal hash of all fields that the endpoint shows; `?hash=` waits until it changes. */
  readonly contentHash: string;
}

/** The services of this agent. Errors are LictorErrors with Consul's texts. */
export interface LocalServices {
  list(): ReadonlyMap<string, NodeService>;
  get(id: string): NodeService | undefined;
  /** The service with its central configuration; undefined when it is unknown. */
  effective(id: string, token: Secret): Promise<EffectiveService | undefined>;
  /** Resolves when the service's content hash differs from `hash`, when the service is removed, or after `waitMs`. */
  waitForChange(id: string, hash: string, waitMs: number, token: Secret, signal?: AbortSignal): Promise<EffectiveService | undefined>;
  /** Validates and stores a service with its sidecar, starts its checks and starts a sync. */
  register(definition: ServiceDefinition, options: RegisterOptions): Promise<void>;
  /** Removes a service with its sidecar and its checks. @throws LictorError not-found */
  deregister(id: string): Promise<void>;
  setMaintenance(id: string, enable: boolean, reason: string, token: Secret): Promise<void>;
  setNodeMaintenance(enable: boolean, reason: string, token: Secret): void;
}

export type CheckUpdateStatus = 'passing' | 'warning' | 'critical';

/** The checks of this agent. */
export interface LocalChecks {
  list(): ReadonlyMap<string, HealthCheck>;
  get(checkId: string): HealthCheck | undefined;
  register(definition: CheckDefinition, options: RegisterOptions): Promise<void>;
  deregister(checkId: string): Promise<void>;
  /** Reports the status of a TTL check. @throws LictorError `not-found` or `rejected` */
  updateTtl(checkId: string, status: CheckUpdateStatus, output: string): void;
  /** Runs the service's checks at once instead of at their next interval, for a sidecar that reports that it is ready. */
  runNow(serviceId: string): void;
}
