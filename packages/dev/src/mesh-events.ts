import type { Clock, LogFields, LogLevel } from '@lictor/base';
import { jsonFields } from '@lictor/base/telemetry';
import { ACCESS_DENIED } from '@lictor/mesh/internal';
import { maybeParseSpiffeId } from '@lictor/pki/internal';
import type { AccessRecord } from '@lictor/proxy/internal';
import { type MergedLog, OWN_NAME, type Style } from './merged-log.ts';

/** The same event is printed at most once in this time. */
const REPEAT_MS = 60_000;
/** Callers choose the paths and names in the events, so the memory of what was printed has a limit. */
const MAX_REMEMBERED = 1000;
/** These are Consul's words for the default policy, which mislead where there are no ACLs. */
const DEFAULT_RULE = 'Default behavior configured by ACLs';
/** Lines of the log that say what an access record says better, that follow from a program's end, or that a caller of the API gets too. */
const REDUNDANT_MESSAGES = ['authz call denied', 'connection denied', 'connection revoked', 'ejected an instance', 'Request error'];

export interface MeshEventsDeps {
  readonly log: Pick<MergedLog, 'notice'>;
  readonly clock: Pick<Clock, 'monotonic'>;
  /** Returns the name of the service for which a proxy stands. */
  readonly serviceOf: (proxyId: string) => string;
  /** Whether the failure of a check has a cause that the developer was told already. */
  readonly isExplained: (checkId: string) => boolean;
}

/** Picks what a developer must know from the mesh's log and calls: denials, calls that reach no instance, failing checks and faults. */
export class MeshEvents {
  readonly #deps: MeshEventsDeps;
  readonly #reported = new Map<string, { readonly atMs: number; repeats: number }>();

  constructor(deps: MeshEventsDeps) {
    this.#deps = deps;
  }

  onCall({ proxy = '', direction, peer, outcome, reason, http }: AccessRecord): void {
    if (outcome === 'closed') return;
    const service = this.#deps.serviceOf(proxy);
    const request = http === undefined ? '' : ` (${http.method} ${http.path})`;
    if (direction === 'upstream') {
      // A call without an answer of the destination has these flags of Envoy: no healthy instance, or no connection.
      if (/UH|UF/.test(http?.flags ?? ''))
        this.#report(`${service} ${reason}`, `a call of ${service}${request} failed: ${reason}`, 'warning');
    } else if (outcome === 'revoked' || (outcome === 'denied' && (http === undefined || reason.startsWith(ACCESS_DENIED)))) {
      const id = maybeParseSpiffeId(peer);
      const pair = `${id?.kind === 'service' ? id.service : 'a caller without an identity'} => ${service}`;
      const verb = outcome === 'denied' ? 'denied' : 'closed';
      const rule = reason.replace(ACCESS_DENIED, '').replace(DEFAULT_RULE, 'no intention allows it, and the default is deny');
      this.#report(`${verb} ${pair} ${rule}`, `${verb} ${pair}${request}: ${rule}`, 'trouble');
    }
  }

  onLog(level: LogLevel, message: string, fields: LogFields): void {
    if ((level !== 'warn' && level !== 'error') || REDUNDANT_MESSAGES.some((start) => message.startsWith(start))) return;
    const { proxy, check, upstream, error, status, denied } = fields;
    if (typeof check === 'string' && typeof status === 'string') {
      if (!this.#deps.isExplained(check)) this.#warn(`the check ${check} is ${status}`);
    } else if (message === 'failed to dial') {
      // Both sidecars log this, and only the caller's line names the upstream. A denial is reported by its access record.
      if (typeof upstream === 'string' && denied !== true)
        this.#warn(`${this.#deps.serviceOf(String(proxy))} cannot reach ${upstream}: ${String(error)}`);
    } else {
      const details = Object.entries(jsonFields(fields)).map(([key, value]) => ` ${key}=${JSON.stringify(value)}`);
      this.#warn(`${message}${details.length > 0 ? ':' : ''}${details.join('')}`);
    }
  }

  #warn(text: string): void {
    this.#report(text, text, 'warning');
  }

  #report(key: string, text: string, style: Style): void {
    const atMs = this.#deps.clock.monotonic();
    const earlier = this.#reported.get(key);
    if (earlier !== undefined && atMs - earlier.atMs < REPEAT_MS) return void earlier.repeats++;
    if (this.#reported.size >= MAX_REMEMBERED) this.#reported.clear();
    this.#reported.set(key, { atMs, repeats: 0 });
    this.#deps.log.notice(OWN_NAME, earlier?.repeats ? `${text} (and ${earlier.repeats} more since the last line)` : text, style);
  }
}
