import { getCACertificates } from 'node:tls';
import { type Clock, LictorError, type Logger, type Metrics, type ProxySnapshot, type Timer } from '@lictor/protocol';
import {
  type AdsRequest,
  AdsSession,
  type AdsVariant,
  decodeAdsRequest,
  encodeAdsResponse,
  type ResourceEncoder,
  type EnvoyEnvironment,
  type Resources,
} from '@lictor/xds';
import { coalesce } from '../cache/coalesce.ts';
import type { GrpcCall } from '../grpc/call.ts';
import type { TimeSlices } from '../grpc/time-slices.ts';
import type { UpdateLimit } from './update-limit.ts';

export interface AdsStreamDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly slices: TimeSlices;
  readonly updates: UpdateLimit;
  readonly encoder: ResourceEncoder;
  readonly buildResources: (snapshot: ProxySnapshot, environment: EnvoyEnvironment) => Resources;
  readonly envoyVersion: string;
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
  #buildError = '';
  #warnings: readonly string[] = [];
  #loggedRejections = new Set<string>();
  #retry: Timer | undefined;

  constructor(call: GrpcCall, variant: AdsVariant, deps: AdsStreamDeps) {
    this.#call = call;
    this.#variant = variant;
    this.#deps = deps;
    this.#session = new AdsSession(variant);
  }

  /** Handles requests until the call ends. @throws LictorError for one that is malformed or too large */
  async readRequests(): Promise<void> {
    try {
      for (let bytes: Uint8Array | undefined = this.#call.first; bytes !== undefined; bytes = await this.#call.read()) {
        const request = decodeAdsRequest(this.#variant, bytes);
        if (request !== undefined) this.#receive(request);
      }
    } finally {
      this.#retry?.cancel();
    }
  }

  /** Replaces a snapshot that still waits for its turn. */
  offer(snapshot: ProxySnapshot): void {
    this.#unbuilt = snapshot;
    this.#requestBuild();
  }

  #receive(request: AdsRequest): void {
    const isAnswer = this.#session.receive(request);
    if (isAnswer && request.error !== undefined) this.#onRejection();
    this.#requestSend();
  }

  #onRejection(): void {
    const { clock, logger, metrics } = this.#deps;
    metrics.incrCounter('xds.server.rejected');
    const rejections = this.#session.rejections();
    for (const { kind, names, detail } of rejections) {
      if (!this.#loggedRejections.has(detail))
        logger.error('the proxy has rejected its configuration', { kind, names: names.join(), detail });
    }
    this.#loggedRejections = new Set(rejections.map(({ detail }) => detail));
    this.#retry ??= clock.setTimer(RETRY_REJECTED_MS, () => {
      this.#retry = undefined;
      this.#session.retry();
      this.#requestSend();
    });
  }

  async #build(): Promise<void> {
    if (this.#unbuilt === undefined) return;
    const { logger, slices, updates, encoder, buildResources } = this.#deps;
    await updates.wait(this.#call.signal);
    await slices.turn();
    if (this.#call.signal.aborted) return;
    const snapshot = this.#unbuilt;
    this.#unbuilt = undefined;
    try {
      const resources = buildResources(snapshot, { envoyVersion: this.#deps.envoyVersion, publicRoots: getCACertificates });
      this.#session.update(await slices.run(encoder.encode(resources)));
      for (const warning of resources.warnings) if (!this.#warnings.includes(warning)) logger.warn(warning);
      this.#warnings = resources.warnings;
      this.#buildError = '';
    } catch (thrown) {
      const { message } = LictorError.from(thrown);
      if (message !== this.#buildError)
        logger.error('the configuration cannot be built, so the proxy keeps what it has', { error: message });
      this.#buildError = message;
    }
    this.#requestSend();
  }

  /** No response is made while earlier ones wait for the connection, even for a proxy that acknowledges what it has not read. */
  async #send(): Promise<void> {
    await Promise.all(this.#session.takeResponses().map((response) => this.#call.send(encodeAdsResponse(this.#variant, response))));
  }
}
