import { enforcedDefaultPolicy, type RuntimeConfig } from '@lictor/config/internal';
import { AuditLog, type Decision, evaluateIntention, splitDefaultRule } from '@lictor/mesh/internal';
import { maybeParseSpiffeId } from '@lictor/pki/internal';
import { connectAuthorizeRequest, type Intention } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import { encodeJson } from '../../reply/encode-json.ts';
import { jsonReply, type Reply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { refuseNamespace } from '../../request/enterprise.ts';
import { decodeFailed, decodeJson, parseJson, readJsonBytes } from '../../request/json-body.ts';
import { requireAccess } from '../../routing/authorize.ts';
import { cacheHeaders } from '../read.ts';

/** A validated body: the source service that connects to the destination service. */
interface Connection {
  readonly source: string;
  readonly destination: string;
  /** The request for the destination's intentions. The agent's cache finds its entry fastest for the same object. */
  readonly match: { readonly by: 'destination'; readonly names: readonly string[]; readonly withDefault: true };
}

interface CachedDecision {
  readonly decision: Decision;
  readonly text: string;
}

const MAX_CACHED = 1024;
const MAX_CACHED_BODY_BYTES = 1024;
const NO_INTENTIONS: readonly Intention[] = [];

/**
 * Answers POST /v1/agent/connect/authorize. Proxies repeat the same request for every connection of a peer, so parsed bodies and decisions
 * are cached.
 */
export class ConnectAuthorizer {
  /** Parsed bodies by their text. */
  readonly #connections = new Map<string, Connection>();
  /** Decisions by the list of intentions, which the agent's cache replaces after a change, then by everything else that they depend on. */
  readonly #answers = new WeakMap<readonly Intention[], Map<string, CachedDecision>>();
  #auditLog: AuditLog | undefined;

  async authorize(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
    refuseNamespace(request);
    const connection = this.#readConnection(await readJsonBytes(request));
    const { token, datacenter } = request;
    // The usual case, a cached token with the permission, needs no promise.
    if (request.config.aclEnabled && deps.permissions?.peek(token)?.allows('service', connection.destination, 'write') !== true) {
      await requireAccess(request, deps, 'service', 'write', connection.destination);
    }
    const matched = await deps.cache.get('Intention.Match', connection.match, { token, datacenter });
    const { decision, text } = this.#answer(connection, matched.value[0] ?? NO_INTENTIONS, request);
    // A request for another datacenter is not about a connection to this node, so it is not counted as traffic.
    if (datacenter === '' || datacenter === request.config.datacenter) deps.traffic.meterOf(token)?.count(decision, 'tcp');
    (this.#auditLog ??= new AuditLog(deps.logger, deps.clock)).record(decision);
    return jsonReply(text, cacheHeaders(matched));
  }

  #readConnection(bytes: Buffer): Connection {
    if (bytes.length > MAX_CACHED_BODY_BYTES) return parseConnection(bytes);
    const text = bytes.toString('latin1');
    const known = this.#connections.get(text);
    if (known !== undefined) return known;
    const connection = parseConnection(bytes);
    store(this.#connections, text, connection);
    return connection;
  }

  #answer({ source, destination }: Connection, matched: readonly Intention[], request: ApiRequest): CachedDecision {
    const policy = defaultPolicy(request.config);
    let answers = this.#answers.get(matched);
    if (answers === undefined) this.#answers.set(matched, (answers = new Map()));
    const key = `${policy.defaultVerdict}|${policy.defaultOrigin}|${request.indent}|${destination.length}|${destination}|${source}`;
    const known = answers.get(key);
    if (known !== undefined) return known;
    const { intentions, audit } = splitDefaultRule(matched);
    const decision = evaluateIntention({ source: { name: source }, destination, intentions, audit, ...policy });
    const body = {
      Authorized: decision.verdict === 'allow',
      Reason: decision.reason,
      ...(decision.shadowVerdict === 'deny' && { Audited: true }),
    };
    const answer = { decision, text: encodeJson(body, request.indent) };
    store(answers, key, answer);
    return answer;
  }
}

function parseConnection(bytes: Buffer): Connection {
  const options = { goStruct: 'ConnectAuthorizeRequest' };
  const body = decodeJson(parseJson(bytes, decodeFailed), connectAuthorizeRequest, options, decodeFailed);
  if (body.Target === '') throw badRequest('Target service must be specified');
  const id = maybeParseSpiffeId(body.ClientCertURI);
  if (id === undefined) throw badRequest('ClientCertURI not a valid Connect identifier');
  if (id.kind !== 'service') throw badRequest('ClientCertURI not a valid Service identifier');
  return { source: id.service, destination: body.Target, match: { by: 'destination', names: [body.Target], withDefault: true } };
}

/** Stores a value and bounds the map: a flood of different keys only clears it. */
function store<Value>(cached: Map<string, Value>, key: string, value: Value): void {
  if (cached.size >= MAX_CACHED) cached.clear();
  cached.set(key, value);
}

/** The decision without a matching intention, and the setting that it comes from. */
export function defaultPolicy(config: RuntimeConfig): {
  readonly defaultVerdict: 'allow' | 'deny';
  readonly defaultOrigin: 'intention-policy' | 'acl';
} {
  if (config.defaultIntentionPolicy !== '') return { defaultVerdict: config.defaultIntentionPolicy, defaultOrigin: 'intention-policy' };
  return { defaultVerdict: enforcedDefaultPolicy(config), defaultOrigin: 'acl' };
}
