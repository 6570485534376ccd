import type { Clock, Logger } from '@lictor/base';
import {
  type ConfigEntry,
  decode,
  type Intention,
  type IntentionJwtRequirement,
  intentionJwtRequirement,
  type IntentionPermission,
  intentionPermission,
  type ProxySnapshot,
} from '@lictor/protocol/internal';
import type { CanonicalRequest } from '../canonical-request/canonical-request.ts';
import type { Decision } from './decision.ts';
import { intentionsOfEntry } from './entry.ts';
import { permissionMatcher, satisfiesJwt } from './permission.ts';

const PERIOD_MS = 60_000;
const MAX_LINES_PER_PERIOD = 100;

/** Describes requests that need a valid JWT even in audit mode. */
export interface TokenGuard {
  /** The guarded requests. The permission has the form of a denial, so that it matches every spelling of them. */
  readonly requests: IntentionPermission;
  readonly token: IntentionJwtRequirement;
}

/** Counts the calls that pass by audit mode, and logs each pair of services once a minute, so that a busy caller does not hide a rare one. */
export class AuditLog {
  readonly #logger: Pick<Logger, 'warn'>;
  readonly #clock: Clock;
  readonly #logged = new Set<string>();
  #periodEndsMs = Number.NEGATIVE_INFINITY;
  #total = 0;

  constructor(logger: Pick<Logger, 'warn'>, clock: Clock) {
    this.#logger = logger;
    this.#clock = clock;
  }

  get total(): number {
    return this.#total;
  }

  /** Records a call that only audit mode has let pass, and ignores all other decisions. */
  record(decision: Decision | undefined): void {
    if (decision?.shadowVerdict !== 'deny') return;
    this.#total++;
    const nowMs = this.#clock.monotonic();
    if (nowMs >= this.#periodEndsMs) {
      this.#periodEndsMs = nowMs + PERIOD_MS;
      this.#logged.clear();
    }
    const { source, destination, reason } = decision;
    const pair = `${source.peer ?? ''}\0${source.name}\0${destination}`;
    if (this.#logged.has(pair) || this.#logged.size >= MAX_LINES_PER_PERIOD) return;
    this.#logged.add(pair);
    this.#logger.warn('call passed by audit mode', { source: source.name, ...(source.peer && { peer: source.peer }), destination, reason });
  }
}

/** Whether the intention is a denial that is only reported. */
export function isAudited({ Audit, Action }: Intention): boolean {
  return Audit === true && Action === 'deny';
}

/** Whether the entry sets one of the switches of audit mode. */
export function usesAudit(entry: ConfigEntry): boolean {
  if (entry.Kind === 'mesh') return entry.AuditIntentions === true;
  return entry.Kind === 'service-intentions' && (entry.Audit === true || intentionsOfEntry(entry).some(isAudited));
}

/** Returns a warning for each service behind a proxy whose intentions are weakened by audit mode. */
export function auditWarnings(snapshot: ProxySnapshot): readonly string[] {
  const warnings = (snapshot.Gateway?.Terminated ?? [snapshot]).flatMap(({ Service, Inbound: { Audit, Intentions } }) => {
    if (Audit !== undefined) return `the ${Audit} is in audit mode: calls to ${Service} pass although intentions deny them`;
    const count = Intentions.filter(isAudited).length;
    return count === 0 ? [] : `audit mode leaves ${count} of the intentions of ${Service} unenforced`;
  });
  return [...new Set(warnings)];
}

/**
 * Returns the JWT requirements in the intentions of one destination. They apply to every caller that audit mode lets pass, because an
 * unknown caller would otherwise need less than the sources for which they were written.
 */
export function tokenGuardsOf(intentions: readonly Intention[]): readonly TokenGuard[] {
  const guards = intentions
    .flatMap(({ JWT, Permissions = [] }) => [{ JWT, HTTP: undefined }, ...Permissions.filter(({ Action }) => Action === 'allow')])
    .filter(({ JWT }) => (JWT?.Providers?.length ?? 0) > 0);
  return Array.from(new Map(guards.map((guard) => [JSON.stringify(guard), guard])).values(), ({ HTTP, JWT }) => ({
    requests: decode(intentionPermission, { Action: 'deny', HTTP }),
    token: decode(intentionJwtRequirement, JWT),
  }));
}

/** Turns a denial into an audited call for a destination in audit mode, unless it is an error or the request lacks a required JWT. */
export function waiveDenial(denial: Decision, guards: readonly TokenGuard[], request: CanonicalRequest | undefined): Decision {
  if (denial.layer === 'error') return denial;
  if (guards.every((guard) => request !== undefined && passes(guard, request))) return asAudited(denial);
  return { ...denial, layer: 'L7', reason: `${denial.reason}; audit mode does not waive the JWT that the destination requires` };
}

export function asAudited(denial: Decision): Decision {
  return { ...denial, verdict: 'allow', shadowVerdict: 'deny', reason: `Allowed by audit mode, would be denied: ${denial.reason}` };
}

function passes({ requests, token }: TokenGuard, request: CanonicalRequest): boolean {
  try {
    return !permissionMatcher(requests).matches(request) || satisfiesJwt(token, request);
  } catch {
    return false;
  }
}
