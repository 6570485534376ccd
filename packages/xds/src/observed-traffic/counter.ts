import {
  type CompiledIntentions,
  compileIntentions,
  type Decision,
  instanceIdOf,
  type IntentionSource,
  isFailedResponse,
  meshGatewayUri,
  outcomeOf,
  RELAYED_CALLER_PREFIX,
  type ReportedInstance,
  type Tap,
  type TrafficMeter,
} from '@lictor/mesh/internal';
import { maybeParseSpiffeId } from '@lictor/pki/internal';
import type { CallOutcome, ProxySnapshot } from '@lictor/protocol/internal';
import type { LoggedCall } from './entries.ts';
import { PERIOD_MS } from './loggers.ts';

type Destination = Pick<ProxySnapshot, 'Service' | 'Inbound'>;

const RELAYED_CALLER = new RegExp(`^${RELAYED_CALLER_PREFIX}([^;,]*)$`);
/** Finds the caller in the error of a TCP connection that was denied in the handshake. Envoy gives this error only for a valid chain. */
const REFUSED_CALLER = /verify cert failed: SAN matcher, certificate SANs are \[(spiffe:[^\],]{1,1024})/;
const MAX_URI_LENGTH = 1024;
const MAX_DECISIONS = 4096;
const SWITCHING_PROTOCOLS = 101;

/** Counts the calls that one Envoy logs. The log gives the outcome of a call, and the snapshot's intentions give the rule behind it. */
export class CallCounter {
  readonly #snapshot: ProxySnapshot;
  readonly #gatewayUri: string;
  readonly #instance: ReportedInstance | undefined;
  readonly #intentions = new Map<Destination, CompiledIntentions>();
  readonly #decisions = new Map<string, Decision>();

  /** @param node The node on which the proxy is registered. Without it, the calls count for no instance. */
  constructor(snapshot: ProxySnapshot, node?: string) {
    const ID = instanceIdOf(snapshot);
    this.#instance = node === undefined || ID === '' ? undefined : { Node: node, ID };
    this.#snapshot = snapshot;
    this.#gatewayUri = meshGatewayUri(snapshot.Roots.TrustDomain, snapshot.Datacenter);
  }

  /** A long call has several entries. Each shows whether it is the first, so nothing is kept about open calls. */
  count(call: LoggedCall, meter: Pick<TrafficMeter, 'count'>, tap?: Tap): void {
    const { protocol, isOpen, durationMs, status } = call;
    const expected = this.#decide(this.#callerOf(call), call.serverName);
    if (expected === undefined) return;
    const isFirst = isOpen ? !call.isReminder : durationMs < PERIOD_MS;
    const outcome = protocol === 'http' ? outcomeOfRequest(call, expected) : outcomeOfConnection(call, expected, isFirst);
    const isRevoked = protocol === 'tcp' && !isOpen && outcome === 'denied';
    const decision = withOutcome(expected, outcome);
    const tally = meter.count(decision, protocol, isFirst || isRevoked ? 1 : 0, this.#instance);
    if (tap !== undefined) record(call, decision, isFirst, tap);
    if (isOpen || outcome === 'denied') return;
    const hasLatency = protocol === 'http' && status !== SWITCHING_PROTOCOLS;
    tally?.conclude(hasFailed(call), hasLatency ? durationMs : undefined);
  }

  #callerOf({ isVerified, callerUri, relayedCert, handshakeFailure }: LoggedCall): string {
    if (!isVerified) return REFUSED_CALLER.exec(handshakeFailure)?.[1] ?? '';
    return callerUri === this.#gatewayUri ? (RELAYED_CALLER.exec(relayedCert)?.[1] ?? '') : callerUri;
  }

  /** Undefined for a caller that is no service, such as a health check. */
  #decide(uri: string, serverName: string): Decision | undefined {
    if (uri === '' || uri.length > MAX_URI_LENGTH) return undefined;
    const { Gateway } = this.#snapshot;
    const key = Gateway === undefined ? uri : `${uri} ${serverName}`;
    const known = this.#decisions.get(key);
    if (known !== undefined) return known;
    const destination = Gateway === undefined ? this.#snapshot : Gateway.Terminated.find(({ ServerName }) => ServerName === serverName);
    const source = destination && this.#sourceOf(uri, destination);
    if (destination === undefined || source === undefined) return undefined;
    const decision = this.#intentionsOf(destination).decide(source);
    if (this.#decisions.size >= MAX_DECISIONS) this.#decisions.clear();
    this.#decisions.set(key, decision);
    return decision;
  }

  #sourceOf(uri: string, { Inbound }: Destination): IntentionSource | undefined {
    const id = maybeParseSpiffeId(uri);
    if (id?.kind !== 'service') return undefined;
    if (id.trustDomain === this.#snapshot.Roots.TrustDomain) return { name: id.service };
    const peer = Inbound.Peers?.find(({ TrustDomain }) => TrustDomain === id.trustDomain);
    return peer && { name: id.service, peer: peer.PeerName };
  }

  #intentionsOf(destination: Destination): CompiledIntentions {
    const { Service, Inbound } = destination;
    const compiled =
      this.#intentions.get(destination) ??
      compileIntentions(Service, Inbound.Intentions, {
        defaultVerdict: Inbound.DefaultAllow ? 'allow' : 'deny',
        defaultOrigin: 'acl',
        audit: Inbound.Audit,
      });
    this.#intentions.set(destination, compiled);
    return compiled;
  }
}

function hasFailed({ hasUpstreamFailed, status, grpcStatus }: LoggedCall): boolean {
  return hasUpstreamFailed || isFailedResponse(status, grpcStatus);
}

/** Makes the records that a built-in proxy would make. The only entry of a short connection stands for both its beginning and its end. */
function record(call: LoggedCall, decision: Decision, isFirst: boolean, tap: Tap): void {
  const { protocol, isOpen, method = '', target = '', status, grpcStatus, durationMs } = call;
  const result = { durationMs, hasFailed: hasFailed(call) };
  if (protocol === 'http') {
    if (!isOpen) tap.record(decision, { kind: 'request', method, target, status, grpcStatus, ...result });
    return;
  }
  if (isFirst) tap.record(decision, { kind: 'open' });
  if (!isOpen && !(isFirst && decision.verdict === 'deny')) tap.record(decision, { kind: 'close', ...result });
}

/** When an earlier filter has answered a request, RBAC has no result, and the intentions' decision is used. */
function outcomeOfRequest({ enforced, shadow }: LoggedCall, expected: Decision): CallOutcome {
  if (enforced === '' && shadow === '') return outcomeOf(expected);
  if (enforced === 'denied') return 'denied';
  return shadow === 'denied' ? 'audited' : 'allowed';
}

/**
 * RBAC decides only once for a connection, at the caller's first byte. For later entries and silent callers the present intentions are
 * used.
 */
function outcomeOfConnection({ isVerified, terminationDetails, shadow }: LoggedCall, expected: Decision, isFirst: boolean): CallOutcome {
  if (!isVerified || terminationDetails.startsWith('rbac_access_denied')) return 'denied';
  if (!isFirst) return outcomeOf(expected);
  return (shadow === '' ? expected.shadowVerdict === 'deny' : shadow === 'denied') ? 'audited' : 'allowed';
}

/** Adjusts the expected decision to the logged outcome. They differ when a rule depends on the request, and for a moment after a change. */
function withOutcome(expected: Decision, outcome: CallOutcome): Decision {
  if (outcome === outcomeOf(expected)) return expected;
  const { source, destination, layer } = expected;
  const cause = outcomeOf(expected) === 'allowed' ? { source, destination, layer, reason: 'The intentions have changed since' } : expected;
  return { ...cause, verdict: outcome === 'denied' ? 'deny' : 'allow', shadowVerdict: outcome === 'allowed' ? 'allow' : 'deny' };
}
