import type { Clock } from '@lictor/base';
import { isSameName, type ProxyTapOrder, type TappedCall } from '@lictor/protocol/internal';
import type { Decision } from '../intention/decision.ts';
import { connectsServices, MAX_TAP_METHOD_LENGTH, MAX_TAP_NAME_LENGTH, MAX_TAP_PATH_LENGTH } from './report.ts';
import { outcomeOf } from './tally.ts';
import { matchesTap } from './tap-filter.ts';
import type { TapSender } from './tap-sender.ts';

/** What a proxy knows of a call besides the intentions' decision. It has no room for headers or bodies. */
export interface CallFacts {
  readonly kind: TappedCall['Kind'];
  readonly method?: string;
  /** The path with its query, with one character for each byte. */
  readonly target?: string;
  readonly status?: number | undefined;
  readonly grpcStatus?: string | undefined;
  readonly durationMs?: number;
  readonly hasFailed?: boolean;
}

/** The value of a parameter of a path's segment, such as `;jsessionid=`, which is as secret as those of a query. */
const PARAMETER_VALUE = /(;[^/;=]*=)[^/;]*/g;
const UNPRINTABLE = /[^!-~]/g;
const GRPC_STATUS = /^\d{1,2}$/;
const CUT = '...';

/** Records calls for the taps that a proxy's snapshot orders. A proxy has none while it is not tapped, which is all that it checks. */
export class Tap {
  readonly #orders: readonly ProxyTapOrder[];
  readonly #sender: TapSender;
  readonly #clock: Clock;

  /** Tells the leader at once that the proxy takes part, so that readers can tell a quiet instance from one that cannot be tapped. */
  constructor(orders: readonly ProxyTapOrder[], sender: TapSender, clock: Clock) {
    this.#orders = orders;
    this.#sender = sender;
    this.#clock = clock;
    for (const order of orders) sender.announce(order);
  }

  record(decision: Decision, facts: CallFacts): void {
    const call = describeCall(decision, facts, this.#clock.now());
    if (!connectsServices({ Source: call.Source, SourcePeer: call.SourcePeer, Destination: decision.destination })) return;
    for (const order of this.#orders) {
      if (isSameName(order.Destination, decision.destination) && matchesTap(order.Filter, call)) this.#sender.record(order, call);
    }
  }
}

function describeCall(decision: Decision, facts: CallFacts, atMs: number): TappedCall {
  const { kind, method = '', target = '', status = 0, grpcStatus = '', durationMs = 0, hasFailed = false } = facts;
  const Outcome = outcomeOf(decision);
  return {
    AtMs: Math.round(atMs),
    Kind: kind,
    Source: decision.source.name,
    SourcePeer: decision.source.peer ?? '',
    Method: method.slice(0, MAX_TAP_METHOD_LENGTH),
    Path: shownPathOf(target),
    Status: status,
    GrpcStatus: GRPC_STATUS.test(grpcStatus) ? grpcStatus : '',
    DurationMs: Math.round(durationMs * 100) / 100,
    Outcome,
    Failed: hasFailed && Outcome !== 'denied',
    Rule: decision.ruleId?.slice(0, MAX_TAP_NAME_LENGTH) ?? '',
  };
}

/** Leaves out what may be secret, and escapes what could control a terminal. The length is limited first, because the caller chooses it. */
function shownPathOf(target: string): string {
  const [path = ''] = target.slice(0, MAX_TAP_PATH_LENGTH + 1).split(/[?#]/, 1);
  const shown = path.replace(PARAMETER_VALUE, '$1*').replace(UNPRINTABLE, percentEncode);
  return Math.max(path.length, shown.length) > MAX_TAP_PATH_LENGTH ? shown.slice(0, MAX_TAP_PATH_LENGTH - CUT.length) + CUT : shown;
}

function percentEncode(character: string): string {
  return `%${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
}
