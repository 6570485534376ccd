import { type Clock, coalesce, type Logger, type Metrics, type Steps, type Timer } from '@lictor/base';
import type { SliceQueue } from '@lictor/base/system';
import { auditWarnings } from '@lictor/mesh/internal';
import { machineCas } from '@lictor/pki/internal';
import { LictorError, type ProxyRejection, type ProxyReport, type ProxySnapshot } from '@lictor/protocol/internal';
import {
  type AdsRequest,
  AdsSession,
  type AdsVariant,
  buildAccessRules,
  decodeAdsRequest,
  encodeAdsResponse,
  explainRejection,
  type ResourceEncoder,
  type ResourceKind,
  type TrafficLog,
  translateSnapshot,
  type Translation,
  updateTranslation,
  withAccessRulesOf,
} from '@lictor/xds/internal';
import type { ByteBudget } from '../grpc/byte-budget.ts';
import { forEachMessage, type GrpcCall } from '../grpc/call.ts';
import { reportTime } from '../proxy-streams/report.ts';
import type { UpdateRateLimiter } from './update-limit.ts';

export interface AdsStreamDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly slices: SliceQueue;
  readonly updates: UpdateRateLimiter;
  readonly unknownNames: ByteBudget<GrpcCall>;
  readonly encoder: ResourceEncoder;
  readonly envoyVersion: string;
  readonly trafficLog?: TrafficLog | undefined;
}

const RETRY_REJECTED_MS = 10_000;

/** Drives the session of one proxy: turns its snapshots into resources, and carries its requests and responses. */
export class AdsStream {
  readonly #call: GrpcCall;
  readonly #variant: AdsVariant;
  readonly #deps: AdsStreamDeps;
  readonly #session: AdsSession;
  readonly #requestBuild = coalesce(() => this.#build().catch((error: unknown) => this.#call.fail(error)));
  readonly #requestSend = coalesce(() => this.#send().catch((error: unknown) => this.#call.fail(error)));
  /** The newest snapshot, until its build begins. */
  #unbuilt: ProxySnapshot | undefined;
  #built: Translation | undefined;
  /** The last snapshot whose inbound listeners the proxy has accepted. */
  #accepted: ProxySnapshot | undefined;
  /** Whether the session has the substitutes for the listeners of `#built`. */
  #hasSubstitutes = false;
  #buildError = '';
  #warnings: readonly string[] = [];
  /** The likely causes of the rejections in force, by their text. */
  #causes = new Map<string, readonly string[]>();
  #isSynced = false;
  #isBuilding = false;
  readonly #timesMs: Partial<Record<ResourceKind | 'changed' | 'synced', number>> = {};
  readonly #startedMs: number;
  #retry: Timer | undefined;

  constructor(call: GrpcCall, variant: AdsVariant, deps: AdsStreamDeps) {
    this.#call = call;
    this.#variant = variant;
    this.#deps = deps;
    this.#session = new AdsSession(variant);
    this.#startedMs = deps.clock.monotonic();
    call.signal.addEventListener('abort', () => deps.unknownNames.set(call, 0));
  }

  /** Handles requests until the call ends. @throws LictorError for one that is malformed or too large */
  async readRequests(): Promise<void> {
    try {
      await forEachMessage(this.#call, (bytes) => {
        const request = decodeAdsRequest(this.#variant, bytes);
        if (request !== undefined) this.#receive(request);
      });
    } finally {
      this.#retry?.cancel();
    }
  }

  /** Queues a snapshot for translation. It replaces an older one that is still queued. */
  offer(snapshot: ProxySnapshot): void {
    this.#unbuilt = snapshot;
    this.#isSynced = false;
    this.#timesMs.changed = this.#deps.clock.now();
    this.#requestBuild();
  }

  report(): Omit<ProxyReport, 'ProxyID' | 'Node' | 'Service' | 'Stream'> {
    const Rejections = this.#session
      .rejections()
      .map(
        ({ kind, names, detail }): ProxyRejection => ({ Kind: kind, Names: names, Detail: detail, Causes: this.#causes.get(detail) ?? [] }),
      );
    const Resources = this.#session
      .accepted()
      .map(({ kind, count, version }) => ({ Kind: kind, Count: count, Version: version, AcknowledgedAt: reportTime(this.#timesMs[kind]) }));
    const { changed, synced } = this.#timesMs;
    return {
      State: this.#state(),
      ChangedAt: reportTime(changed),
      SyncedAt: reportTime(synced),
      Resources,
      Rejections,
      Error: this.#buildError,
      Warnings: this.#warnings,
    };
  }

  #state(): ProxyReport['State'] {
    if (this.#buildError !== '') return 'failed';
    if (this.#session.rejections().length > 0) return 'rejected';
    return this.#unbuilt === undefined && !this.#isBuilding && this.#session.isCurrent() ? 'current' : 'pending';
  }

  #receive(request: AdsRequest): void {
    const isAnswer = this.#session.receive(request);
    if (isAnswer && request.error !== undefined) this.#onRejection();
    else if (isAnswer) this.#timesMs[request.kind] = this.#deps.clock.now();
    this.#chargeNames();
    if (request.kind === 'listeners' || request.error !== undefined) this.#reviewRejections();
    if (request.kind === 'listeners' && this.#needsSubstitutes()) this.#requestBuild();
    this.#requestSend();
  }

  #chargeNames(): void {
    if (!this.#call.signal.aborted) this.#deps.unknownNames.set(this.#call, this.#session.unknownBytes());
  }

  #onRejection(): void {
    this.#deps.metrics.incrCounter('xds.server.rejected');
    this.#retry ??= this.#deps.clock.setTimer(RETRY_REJECTED_MS, () => {
      this.#retry = undefined;
      this.#session.retry();
      this.#requestSend();
    });
  }

  /** Logs the new rejections with their likely causes, and remembers a snapshot whose inbound listeners are accepted. */
  #reviewRejections(): void {
    const { logger } = this.#deps;
    if (this.#session.inboundState() === 'accepted') this.#accepted = this.#built?.snapshot;
    const known = this.#causes;
    this.#causes = new Map();
    for (const { kind, names, detail } of this.#session.rejections()) {
      const causes = known.get(detail) ?? (this.#built === undefined ? [] : explainRejection(this.#built.snapshot, detail));
      this.#causes.set(detail, causes);
      if (!known.has(detail))
        logger.error('the proxy has rejected its configuration', { kind, names: names.join(), detail, causes: causes.join('; ') });
    }
  }

  #needsSubstitutes(): boolean {
    return !this.#hasSubstitutes && this.#session.inboundState() === 'rejected';
  }

  async #build(): Promise<void> {
    const { signal } = this.#call;
    const { updates, slices } = this.#deps;
    if (this.#unbuilt !== undefined) {
      await updates.wait(signal);
      await slices.run(this.#buildNewest(), signal);
    }
    if (this.#needsSubstitutes()) await slices.run(this.#buildSubstitutes(), signal);
    this.#requestSend();
  }

  /** Takes the snapshot only in its first step, so that one which arrives while the job is queued replaces the older one. */
  *#buildNewest(): Steps {
    const snapshot = this.#unbuilt!;
    this.#unbuilt = undefined;
    this.#isBuilding = true;
    let built = yield* this.#translate(snapshot);
    const error = typeof built === 'string' ? built : '';
    if (error !== '' && error !== this.#buildError)
      this.#deps.logger.error('the configuration cannot be built, so the proxy keeps what it has', { error });
    this.#buildError = error;
    if (error !== '' && this.#built !== undefined) built = yield* this.#translate(withAccessRulesOf(snapshot, this.#built.snapshot));
    if (typeof built === 'string') yield* this.#addAccessRules(snapshot);
    else this.#use(built);
    this.#isBuilding = false;
  }

  /** Only a new listener drains the connections of denied callers, so it is built from the last accepted settings if they are known. */
  *#buildSubstitutes(): Steps {
    const { snapshot } = this.#built!;
    this.#hasSubstitutes = true;
    yield* this.#addAccessRules(snapshot);
    const built = this.#accepted && (yield* this.#translate(withAccessRulesOf(snapshot, this.#accepted)));
    if (typeof built === 'object') this.#session.substituteListeners(built.resources);
  }

  *#addAccessRules(snapshot: ProxySnapshot): Steps {
    this.#session.addAccessRules(yield* this.#deps.encoder.encode(yield* buildAccessRules(snapshot)));
  }

  /** Returns the translation, or why there is none. */
  *#translate(snapshot: ProxySnapshot): Steps<Translation | string> {
    const { metrics, encoder, envoyVersion, trafficLog } = this.#deps;
    const environment = { envoyVersion, trafficLog, publicRoots: machineCas, discoversFilters: true };
    try {
      const updated = this.#built && (yield* updateTranslation(this.#built, snapshot, environment, encoder));
      if (updated !== undefined) return updated;
      metrics.incrCounter('xds.server.built');
      return yield* translateSnapshot(snapshot, environment, encoder, this.#built);
    } catch (thrown) {
      return LictorError.from(thrown).message;
    }
  }

  #use(built: Translation): void {
    const { clock, logger, metrics } = this.#deps;
    this.#session.update(built.resources, { sharesRoutes: built.snapshot.Gateway?.Edge !== undefined });
    const warnings = [...built.warnings, ...auditWarnings(built.snapshot)];
    for (const warning of warnings) if (!this.#warnings.includes(warning)) logger.warn(warning);
    if (this.#built === undefined) metrics.addSample('xds.server.streamStart', clock.monotonic() - this.#startedMs);
    this.#built = built;
    this.#hasSubstitutes = false;
    // The source of the snapshots has logged a gateway's problems.
    this.#warnings = [...warnings, ...(built.snapshot.Gateway?.Problems ?? [])];
    this.#reviewRejections();
  }

  /**
   * Runs again only after the connection has taken these responses. Nothing queues up, even for a proxy that acknowledges without reading.
   */
  async #send(): Promise<void> {
    const responses = this.#session.takeResponses();
    this.#chargeNames();
    if (!this.#isSynced && responses.length === 0 && this.#state() === 'current') {
      this.#isSynced = true;
      this.#timesMs.synced = this.#deps.clock.now();
    }
    await Promise.all(responses.map((response) => this.#call.send(encodeAdsResponse(this.#variant, response))));
  }
}
