import type { RuntimeConfig } from '@lictor/config/internal';
import { requireAccess } from '@lictor/mesh/internal';
import type { TokenPermissions } from '../contracts/index.ts';
import { requireDuringCall } from '../grpc/authorize.ts';
import type { GrpcCall } from '../grpc/call.ts';
import type { LeaderGuard } from '../grpc/leader-guard.ts';
import { StreamPermissions } from '../proxy-streams/stream-permissions.ts';
import { type CapacityDeps, StreamCapacity, tooManyStreams } from './capacity.ts';
import { UpdateRateLimiter } from './update-limit.ts';

export interface AdmissionDeps extends CapacityDeps {
  readonly config: () => RuntimeConfig;
  readonly permissions: TokenPermissions | undefined;
  readonly leaderGuard: LeaderGuard | undefined;
}

export interface AdmittedProxy {
  readonly service: string;
  /** Undefined for a proxy that is registered with this agent. */
  readonly catalogNode?: string;
}

const MAX_STREAMS = 10_000;

/** The permissions and limits that all gRPC streams of proxies share, whether they carry xDS or snapshots. */
export class StreamAdmission {
  readonly updates: UpdateRateLimiter;
  readonly #deps: AdmissionDeps;
  readonly #capacity: StreamCapacity;
  #streamCount = 0;

  constructor(deps: AdmissionDeps) {
    this.#deps = deps;
    this.#capacity = new StreamCapacity(deps);
    this.updates = new UpdateRateLimiter(deps.clock, () => deps.config().xdsUpdatesPerSecond);
  }

  /**
   * Runs `follow` for a call whose token may represent the proxy's service, and ends the call when it no longer may.
   * @throws LictorError `permission-denied`, `rate-limited`
   */
  async run(call: GrpcCall, proxy: AdmittedProxy, follow: (granted: StreamPermissions) => Promise<void>): Promise<void> {
    const { metrics, permissions, leaderGuard } = this.#deps;
    const granted = new StreamPermissions();
    await requireDuringCall(call, permissions, (authorizer) => {
      requireAccess(authorizer, 'service', proxy.service, 'write');
      granted.update(authorizer);
    });
    if (this.#streamCount >= MAX_STREAMS) throw tooManyStreams();
    if (proxy.catalogNode !== undefined) {
      this.#capacity.admit(call);
      leaderGuard?.add(call);
    }
    const count = (change: number): void => metrics.setGauge('xds.server.streams', (this.#streamCount += change), { version: 'v3' });
    count(1);
    await follow(granted).finally(() => count(-1));
  }
}
