import type { Clock, Timer } from '@lictor/base';
import { foldName } from '@lictor/protocol/internal';
import { type ControllerContext, oncePerTerm } from '../common/context.ts';
import { GRACE_MS } from '../identity/mesh-name.ts';

/** The protocol that one pod reports for one of its services. An empty protocol says that its Service names none. */
export interface ProtocolVote {
  readonly name: string;
  readonly protocol: string;
}

interface Tally {
  protocol: string;
  readonly counts: Map<string, number>;
  expiry?: Timer;
}

const BY_HINT: ReadonlyMap<string, string> = new Map(
  Object.entries({
    http: ['http', 'grpc-web', 'kubernetes.io/ws'],
    http2: ['http2', 'h2c', 'kubernetes.io/h2c'],
    grpc: ['grpc'],
    tcp: ['tcp', 'tls', 'https', 'kubernetes.io/wss'],
  }).flatMap(([protocol, hints]) => hints.map((hint) => [hint, protocol] as const)),
);

/** Returns the protocol that the port of a Service names by `appProtocol`, or else by a name such as `http-admin`. It is empty for none. */
export function protocolOfPort({ name = '', appProtocol }: { readonly name?: string; readonly appProtocol?: string }): string {
  return BY_HINT.get(appProtocol?.toLowerCase() ?? /^grpc-web(?=-|$)|^[^-]*/.exec(name)?.[0] ?? '') ?? '';
}

/** Returns the protocols of a leader's term, which the pods fill in and the reconciler of service-defaults reads. */
export const portProtocolsOf = oncePerTerm(
  ({ signal, clock }: Pick<ControllerContext, 'signal' | 'clock'>) => new PortProtocols(clock, signal),
);

/**
 * The protocol that each service of the mesh has from the ports of its Service. Proxies rebuild their listeners when it changes, so it changes
 * only when all pods agree, and outlasts the last pod for as long as the service's name does.
 */
class PortProtocols {
  readonly #clock: Clock;
  readonly #tallies = new Map<string, Tally>();
  #onChange: (name: string) => void = () => undefined;
  /** Resolves when all pods have voted. Until then a missing protocol means nothing. */
  complete: Promise<unknown> = Promise.resolve();

  constructor(clock: Clock, signal: AbortSignal) {
    this.#clock = clock;
    signal.addEventListener('abort', () => this.#tallies.forEach(({ expiry }) => expiry?.cancel()));
  }

  of(name: string): string | undefined {
    return this.#tallies.get(name)?.protocol || undefined;
  }

  /** Calls the one listener with each name that has a protocol, and from then on with each whose protocol has changed. */
  follow(onChange: (name: string) => void): void {
    this.#onChange = onChange;
    for (const [name, { protocol }] of this.#tallies) if (protocol !== '') onChange(name);
  }

  /** Replaces the votes of one pod. */
  replace(current: readonly ProtocolVote[], previous: readonly ProtocolVote[]): void {
    for (const vote of current) this.#count(vote, 1);
    for (const vote of previous) this.#count(vote, -1);
  }

  #count(vote: ProtocolVote, step: 1 | -1): void {
    const name = foldName(vote.name);
    const tally: Tally = this.#tallies.get(name) ?? { protocol: '', counts: new Map() };
    this.#tallies.set(name, tally);
    const count = (tally.counts.get(vote.protocol) ?? 0) + step;
    if (count > 0) tally.counts.set(vote.protocol, count);
    else tally.counts.delete(vote.protocol);
    tally.expiry?.cancel();
    const [agreed, ...others] = tally.counts.keys();
    if (agreed === undefined) tally.expiry = this.#clock.setTimer(GRACE_MS, () => this.#forget(name));
    if (agreed === undefined || others.length > 0 || agreed === tally.protocol) return;
    tally.protocol = agreed;
    this.#onChange(name);
  }

  #forget(name: string): void {
    const hasHadProtocol = this.of(name) !== undefined;
    this.#tallies.delete(name);
    if (hasHadProtocol) this.#onChange(name);
  }
}
