import {
  ACCESS_DENIED,
  canonicalisePath,
  canonicaliseRequest,
  type CanonicalRequest,
  type CompiledIntentions,
  compileIntentions,
  type Decision,
  hasPathRule,
  type IntentionSource,
} from '@lictor/mesh/internal';
import type { InboundSnapshot } from '@lictor/protocol/internal';
import type { HttpRequest } from '../http/exchange.ts';
import { badRequest, type LocalReply } from '../http/local-reply.ts';
import { pathOf } from '../http/read-request.ts';
import type { AuthenticatedPeer } from '../identity/authenticate.ts';
import type { JwtResult } from './jwt/providers.ts';
import type { Normalization } from './normalise.ts';

const NO_IDENTITY: LocalReply = { status: 403, reason: `${ACCESS_DENIED}this service requires mutual TLS` };
const ESCAPED_SLASH = /%2f/gi;
/** Matches a path segment that some servers ignore or read as `..`, such as `.`, `...` and `..;x`. */
const DOT_SEGMENT = /\/(?:\.+|\.*(?:;|%3b)[^/]*)(?:\/|$)/i;

/** Authorises connections and requests by the intentions of one snapshot. */
export class Intentions {
  readonly #compiled: CompiledIntentions;
  readonly #isPermissive: boolean;
  readonly #canonicalisesPaths: boolean;
  readonly #keepsEscapedSlashes: boolean;
  readonly #consumers: ReadonlySet<string>;
  readonly #byPeer = new WeakMap<AuthenticatedPeer, Decision>();

  /** When `normalization` turns path normalisation off, another spelling of a path escapes that path's rule, as it does in Envoy. */
  constructor(service: string, inbound: InboundSnapshot, normalization: Normalization) {
    const defaultVerdict = inbound.DefaultAllow ? 'allow' : 'deny';
    this.#compiled = compileIntentions(service, inbound.Intentions, { defaultVerdict, defaultOrigin: 'acl', audit: inbound.Audit });
    this.#consumers = new Set(inbound.Peers?.map(({ PeerName }) => PeerName));
    this.#isPermissive = inbound.IsPermissive;
    this.#canonicalisesPaths = normalization?.InsecureDisablePathNormalization !== true && inbound.Intentions.some(hasPathRule);
    this.#keepsEscapedSlashes = normalization?.PathWithEscapedSlashesAction === 'KEEP_UNCHANGED';
  }

  /** Returns the decision for a whole connection. When its layer is `L7`, each request needs a decision of its own from `authorize`. */
  decide(peer: AuthenticatedPeer): Decision {
    let decision = this.#byPeer.get(peer);
    if (decision === undefined) {
      decision = this.#decide(peer);
      this.#byPeer.set(peer, decision);
    }
    return decision;
  }

  decideFor(source: IntentionSource): Decision {
    return this.#compiled.decide(source);
  }

  /**
   * Returns the refusal of a request, if any. The decision holds for every spelling of the path, and empty segments are removed from the
   * path that the application gets (CVE-2024-10005).
   */
  authorize(request: HttpRequest, tokens: JwtResult): LocalReply | undefined {
    const { peer } = request.caller;
    if (peer === undefined) return this.#isPermissive ? undefined : NO_IDENTITY;
    const forConnection = this.decide(peer);
    request.notes.decision = forConnection;
    if (forConnection.layer !== 'L7') return refusalOf(forConnection);
    const canonical = this.#canonicalise(request, tokens);
    if (typeof canonical === 'string') {
      const { shadowVerdict: _audited, ...rule } = forConnection;
      request.notes.decision = { ...rule, verdict: 'deny', reason: 'the request is malformed' };
      return badRequest(canonical);
    }
    const decision = this.#compiled.decide(forConnection.source, canonical);
    request.notes.decision = decision;
    if (decision.verdict === 'allow' || tokens.failure === '') return refusalOf(decision);
    return {
      status: 403,
      reason: `${ACCESS_DENIED}${tokens.failure}. ${decision.reason}`,
      headers: ['www-authenticate', 'Bearer error="invalid_token"'],
    };
  }

  #decide({ id, uri, peerName }: AuthenticatedPeer): Decision {
    if (id.kind === 'service' && (peerName === undefined || this.#consumers.has(peerName)))
      return this.#compiled.decide({ name: id.service, peer: peerName ?? '' });
    const reason = 'the caller is no service of a peer to which this service is exported';
    return { verdict: 'deny', layer: 'error', source: { name: uri }, destination: this.#compiled.destination, reason };
  }

  /**
   * Canonicalises only the parts that rules can match, or returns why the request is malformed. The query is never refused or rewritten,
   * and neither is the path unless a rule matches on paths.
   */
  #canonicalise(request: HttpRequest, { claims }: JwtResult): CanonicalRequest | string {
    const path = pathOf(request.target);
    const lines: [string, string][] = [['host', request.authority]];
    if (request.upgrade !== '') lines.push(['upgrade', request.upgrade]);
    for (let at = 0; at < request.headers.length; at += 2) lines.push([request.headers[at] ?? '', request.headers[at + 1] ?? '']);
    const divided = this.#canonicalisesPaths && this.#keepsEscapedSlashes ? path.replace(ESCAPED_SLASH, '/') : path;
    if (divided !== path && DOT_SEGMENT.test(divided)) return 'dot segment in a path with an encoded slash';
    const result = canonicaliseRequest({ method: request.method, target: this.#canonicalisesPaths ? divided : '/', headers: lines });
    if (!result.ok) return result.reason;
    request.method = result.request.method;
    const query = request.target.slice(path.length);
    const pathReadings = this.#canonicalisesPaths ? result.request.pathReadings : [path];
    // As with Envoy, the application gets the escapes as they were sent.
    if (this.#canonicalisesPaths) request.target = path.replace(/\/{2,}/g, '/') + query;
    const decidedPath = this.#canonicalisesPaths ? result.request.path : path;
    // Rules that were written for Envoy may name pseudo-headers.
    const headers = new Map(result.request.headers)
      .set(':authority', [request.authority])
      .set(':method', [request.method])
      .set(':path', [decidedPath + query]);
    const readings = divided === path ? pathReadings : [...pathReadings, ...readingsWithEscapedSlashes(path)];
    return { ...result.request, path: decidedPath, pathReadings: readings, headers, claims };
  }
}

/**
 * Returns the paths that a server may see if it keeps `%2F` inside its segment, or decodes it only after removing parameters and dot
 * segments.
 */
function readingsWithEscapedSlashes(path: string): readonly string[] {
  const canonical = canonicalisePath(path.replace(ESCAPED_SLASH, '%252F'));
  const readings = 'refused' in canonical ? [path] : canonical.readings;
  return readings.flatMap((reading) => [reading.replaceAll('%252F', '%2F'), reading.replace(/(?:\/|%252F)+/g, '/')]);
}

function refusalOf({ verdict, reason }: Decision): LocalReply | undefined {
  return verdict === 'allow' ? undefined : { status: 403, reason: ACCESS_DENIED + reason };
}
