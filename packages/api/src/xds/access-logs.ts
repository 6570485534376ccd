import { createHmac } from 'node:crypto';
import type { Clock } from '@lictor/base';
import type { SliceQueue } from '@lictor/base/system';
import { Tap, TapSender } from '@lictor/mesh/internal';
import { LictorError, type ProxySnapshot, type Secret } from '@lictor/protocol/internal';
import { type AdsNode, CallCounter, decodeAccessLogs, type LoggedCall } from '@lictor/xds/internal';
import type { TrafficMeters } from '../contracts/index.ts';
import { forEachMessage, type GrpcCall } from '../grpc/call.ts';
import { UpdateRateLimiter } from './update-limit.ts';

/** The rate for all Envoys of an agent together. Each message costs some extra entries, and large entries are charged by their size. */
const ENTRIES_PER_SECOND = 10_000;
const ENTRIES_PER_MESSAGE = 4;
const BYTES_PER_ENTRY = 2048;

export interface AccessLogDeps {
  readonly clock: Clock;
  readonly slices: SliceQueue;
  readonly traffic: TrafficMeters;
}

/** The permission of one proxy to send access logs. */
export interface AccessLogGrant {
  readonly name: string;
  /** `node` is the node on which the proxy is registered. */
  update(snapshot: ProxySnapshot, node: string): void;
  close(): void;
}

interface Reporter {
  readonly token: Secret;
  counter?: CallCounter;
  orders?: ProxySnapshot['Taps'];
  tap?: Tap | undefined;
  tapSender?: TapSender;
}

/**
 * Envoy's access log service, which turns entries into observed traffic.
 *
 * 1. A stream has to show the token of the proxy's ADS stream, which ends when that token loses its permissions.
 * 2. Listeners must not contain the token. When the token comes from the bootstrap, the log's name is an HMAC with it (the proof).
 * 3. The name never changes while Envoy runs, because that would drain its listeners. A token that a dataplane or this agent adds can change,
 *    but it arrives with both streams, so the name then only says which proxy sends.
 */
export class AccessLogService {
  readonly #deps: AccessLogDeps;
  readonly #limit: UpdateRateLimiter;
  /** The proxies that may send logs, by their proof. A proxy has two ADS streams during a hot restart. */
  readonly #reporters = new Map<string, readonly Reporter[]>();

  constructor(deps: AccessLogDeps) {
    this.#deps = deps;
    this.#limit = new UpdateRateLimiter(deps.clock, () => ENTRIES_PER_SECOND);
  }

  admit(token: Secret, { nodeName, proxyId, holdsToken }: Pick<AdsNode, 'nodeName' | 'proxyId' | 'holdsToken'>): AccessLogGrant {
    const label = Buffer.from(JSON.stringify([nodeName, proxyId])).toString('base64url');
    const proof = proofOf(token, label);
    const reporter: Reporter = { token };
    const others = (): readonly Reporter[] => this.#reporters.get(proof)?.filter((other) => other !== reporter) ?? [];
    this.#reporters.set(proof, [...others(), reporter]);
    return {
      name: holdsToken ? proof : label,
      update: (snapshot, node) => this.#update(reporter, snapshot, node),
      close: () => void (others().length === 0 ? this.#reporters.delete(proof) : this.#reporters.set(proof, others())),
    };
  }

  async serve(call: GrpcCall): Promise<void> {
    let proof: string | undefined;
    await forEachMessage(call, async (bytes) => {
      // The first message names the proxy, so it is read as if that were tapped.
      const isTapped = proof === undefined || this.#reporters.get(proof)?.[0]?.tap !== undefined;
      const { logName, calls } = decodeAccessLogs(bytes, isTapped);
      proof ??= this.#reporters.has(logName) ? logName : proofOf(call.token, logName);
      const reporter = this.#reporters.get(proof)?.[0];
      if (reporter === undefined) throw new LictorError('permission-denied', 'Permission denied: no connected proxy has this access log');
      call.markAuthorized();
      const cost = ENTRIES_PER_MESSAGE + Math.max(calls.length, bytes.length / BYTES_PER_ENTRY);
      // The wait comes before the work, because a stream that ends while it waits is not charged.
      const wasBlocked = await this.#limit.wait(call.signal, cost).catch(() => true);
      // Envoy silently drops entries while its stream is blocked, so the counts are marked as incomplete.
      if (wasBlocked) this.#deps.traffic.meterOf(reporter.token)?.noteLoss();
      if (!call.signal.aborted) await this.#deps.slices.run(this.#count(calls, reporter, isTapped ? reporter.tap : undefined));
    });
  }

  #update(reporter: Reporter, snapshot: ProxySnapshot, node: string): void {
    const { clock, traffic } = this.#deps;
    reporter.counter = new CallCounter(snapshot, node);
    if (snapshot.Taps === reporter.orders) return;
    const orders = (reporter.orders = snapshot.Taps) ?? [];
    reporter.tapSender ??= new TapSender(clock, async (report) => {
      const meter = traffic.meterOf(reporter.token);
      meter?.add(report);
      return meter === undefined ? 'refused' : 'taken';
    });
    reporter.tap = orders.length === 0 ? undefined : new Tap(orders, reporter.tapSender, clock);
  }

  *#count(calls: readonly LoggedCall[], { token, counter }: Reporter, tap: Tap | undefined): Generator<void, void> {
    const meter = this.#deps.traffic.meterOf(token);
    if (meter === undefined || counter === undefined) return meter?.noteLoss();
    for (const call of calls) yield counter.count(call, meter, tap);
  }
}

function proofOf(token: Secret, label: string): string {
  return createHmac('sha256', token.reveal()).update(label).digest('base64url');
}
