import { type Clock, doneWithin, type Logger, memoised, messageOf, type Metrics, type Random, TokenBucket } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import type { Secret, ServerRpc } from '@lictor/protocol/internal';
import type { AgentCache } from '../contracts/index.ts';
import { type AliasWalk, resolveWithAliases } from './follow-names.ts';
import { type Decoded, decodeRequest } from './decode.ts';
import { type FitOptions, fitResponse } from './fit.ts';
import { type CacheScope, encodeCached, DnsRecordCache, keyOf, type ResolutionRecording } from './record-cache.ts';
import { cutDomain, isReverse, isReverseNetwork, parseReverse, trimDot } from './lookup.ts';
import { CLASS_IN, type ClientSubnet, type DnsRequest, RCODE, type Resolution, TYPE } from './record.ts';
import { type DnsTransport, recurse, type RecursorOptions } from './recursor.ts';
import { soaRecord } from './resolve/apex.ts';
import { NO_SUCH_NAME, resolutionOfError, type ResolveContext } from './resolve/context.ts';
import { resolveReverse } from './resolve/index.ts';

/** How long a reverse question waits for the servers before the recursors get it. Resolvers usually give up after five seconds. */
const REVERSE_WAIT_MS = 2000;
/** Limits the log lines about failed lookups, because every question fails during an outage. */
const failureLogLimit = memoised((_logger: Logger) => new TokenBucket({ perSecond: 0.1, burst: 3 }));

export interface DnsDeps {
  /** The configuration in force; a reload can change it. */
  config(): RuntimeConfig;
  /** Reads the catalog from the servers. */
  readonly server: ServerRpc;
  /** Answers reads when `dns_config.use_cache` is set. Default: every read goes to the servers. */
  readonly cache?: Pick<AgentCache, 'get'>;
  /** The token for reads. Default: the configuration's DNS token, or else its default token. */
  readonly token?: () => Secret;
  readonly clock: Clock;
  /** Shuffles instances and recursors, and chooses the IDs of forwarded queries. */
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /**
   * The names of the LAN pool's nodes. With `web1.example` among them, `example.node` gets an empty answer instead of NXDOMAIN. Default:
   * none.
   */
  readonly nodeNames?: () => readonly string[];
}

/** Answers one message, or returns undefined for messages that get no answer. It never rejects. `peer` is the sender's IP address. */
export type DnsHandler = (message: Buffer, transport: DnsTransport, peer?: string) => Promise<Buffer | undefined>;

export function createDnsHandler(deps: DnsDeps): DnsHandler {
  const records = new DnsRecordCache();
  return (message, transport, peer = '') => handleMessage(deps, { message, transport, peer }, records);
}

export interface ReceivedMessage {
  readonly message: Buffer;
  readonly transport: DnsTransport;
  readonly peer: string;
  /** Is called when the answer comes from cached records. */
  readonly onCacheHit?: (() => void) | undefined;
}

/** Answers one message as a `DnsHandler` does. Without `records`, every question is resolved anew. */
export async function handleMessage(deps: DnsDeps, received: ReceivedMessage, records?: DnsRecordCache): Promise<Buffer | undefined> {
  const startedMs = deps.clock.monotonic();
  const scope = cacheScopeOf(deps);
  const known = records?.find(keyOf(received.message), scope);
  const decoded: Decoded = known === undefined ? decodeRequest(received.message) : { kind: 'request', request: known.request };
  if (decoded.kind === 'malformed') {
    const { id, echoedFlags, notImplemented } = decoded;
    return id === undefined ? undefined : bareAnswer(id, echoedFlags, notImplemented ? RCODE.NOTIMP : RCODE.FORMERR);
  }
  const { request } = decoded;
  try {
    if (known === undefined) return await answer(deps, request, received, scope, records?.begin(received.message, scope));
    received.onCacheHit?.();
    return encodeCached(known, received.message, fitOptions(scope.config, received.transport, true), deps.random);
  } catch (error) {
    deps.logger.error('dns: request failed', { name: request.question.name, error });
    return bareAnswer(received.message.readUInt16BE(0), request.echoedFlags, RCODE.SERVFAIL);
  } finally {
    deps.metrics.addSample(metricOf(request), deps.clock.monotonic() - startedMs);
  }
}

export function cacheScopeOf(deps: DnsDeps): CacheScope {
  const config = deps.config();
  return { config, token: deps.token?.() ?? (config.tokens.dns.isEmpty ? config.tokens.default : config.tokens.dns) };
}

export function metricOf({ question }: DnsRequest): string {
  return isReverse(question.name) ? 'dns.ptr_query' : 'dns.domain_query';
}

async function answer(
  deps: DnsDeps,
  request: DnsRequest,
  { message, transport, peer }: ReceivedMessage,
  { config, token }: CacheScope,
  recording: ResolutionRecording | undefined,
): Promise<Buffer> {
  const { name, type } = request.question;
  const domains = [config.domain, config.altDomain].map((domain) => trimDot(domain.toLowerCase())).filter((domain) => domain !== '');
  const own = cutDomain(name, domains);
  const context: ResolveContext = {
    config,
    token,
    server: recording?.reads.server(deps.server) ?? deps.server,
    cache: deps.cache && (recording?.reads.cache(deps.cache) ?? deps.cache),
    clock: deps.clock,
    random: deps.random,
    domain: own?.domain ?? domains[0] ?? 'consul',
    source: sourceOf(request, peer),
    asked: new Set(),
    nodeNames: deps.nodeNames ?? (() => []),
  };
  const fit = (resolution: Resolution, authoritative: boolean): Buffer =>
    fitResponse(request, resolution, fitOptions(config, transport, authoritative));
  if (request.question.class !== CLASS_IN && request.question.class !== TYPE.ANY) return fit(withoutAnswers(RCODE.REFUSED), false);
  if (type === TYPE.AXFR) return fit(withoutAnswers(RCODE.NOTIMP), false);
  if (own !== undefined) {
    const walk: AliasWalk = { domains, recursors: recursorsOf(config), deps: deps };
    const found = await resolveWithAliases(context, trimDot(name), type, walk).catch((error: unknown) => failedLookup(deps, name, error));
    // An answer without records gets an SOA record, which has the time in it.
    if (found.answers.length > 0) recording?.store({ request, resolution: found });
    return fit(withSoa(context, found), true);
  }
  if (isReverse(name)) {
    const found = await findReverse(deps, context, request);
    if (found !== undefined) return fit(withSoa(context, found), true);
    const nothing = isReverseNetwork(name) ? withoutAnswers(RCODE.NOERROR) : NO_SUCH_NAME;
    if (config.dns.recursors.length === 0) return fit(withSoa(context, nothing), true);
  }
  if (config.dns.recursors.length === 0) return fit(withoutAnswers(RCODE.REFUSED), false);
  return (await recurse(message, transport, recursorsOf(config), deps)) ?? fit(withoutAnswers(RCODE.SERVFAIL), false);
}

/** Most reverse questions are about addresses outside the catalog, so the recursors get them also when the servers fail or are slow. */
async function findReverse(
  deps: DnsDeps,
  context: ResolveContext,
  { question: { name, type } }: DnsRequest,
): Promise<Resolution | undefined> {
  const address = parseReverse(name);
  if (address === undefined) return undefined;
  const { recursors } = context.config.dns;
  const lookup = resolveReverse(context, trimDot(name), type, address).catch((error: unknown) => {
    const failure = failedLookup(deps, name, error);
    return recursors.length === 0 ? failure : undefined;
  });
  return recursors.length === 0 || (await doneWithin(deps.clock, REVERSE_WAIT_MS, lookup)) ? lookup : undefined;
}

function failedLookup({ clock, logger }: DnsDeps, name: string, error: unknown): Resolution {
  const resolution = resolutionOfError(error);
  if (resolution.rcode === RCODE.SERVFAIL && failureLogLimit(logger).take(clock.monotonic())) {
    logger.warn('dns: lookup failed', { name, error: messageOf(error) });
  }
  return resolution;
}

export function fitOptions({ dns }: RuntimeConfig, transport: DnsTransport, authoritative: boolean): FitOptions {
  const { udpAnswerLimit, aRecordLimit, enableTruncate } = dns;
  const recursionAvailable = dns.recursors.length > 0;
  return { transport, udpAnswerLimit, aRecordLimit, enableTruncate, compress: !dns.disableCompression, authoritative, recursionAvailable };
}

function recursorsOf({ dns }: RuntimeConfig): RecursorOptions {
  return { recursors: dns.recursors, strategy: dns.recursorStrategy, timeoutMs: dns.recursorTimeoutMs };
}

/** The client's address: the subnet that a resolver names (RFC 7871), or else the sender. */
function sourceOf({ edns }: DnsRequest, peer: string): string {
  return (edns?.subnet === undefined ? undefined : subnetAddress(edns.subnet)) ?? peer.replace(/^::ffff:(?=\d+\.)/, '');
}

/** Address families in the client subnet option (RFC 7871 section 6). */
const IPV4 = 1;
const IPV6 = 2;

/** The first address of a subnet; missing bytes are zero (RFC 7871 section 6). Undefined for an unknown family. */
function subnetAddress({ family, address }: ClientSubnet): string | undefined {
  const length = family === IPV4 ? 4 : 16;
  if ((family !== IPV4 && family !== IPV6) || address.length > length) return undefined;
  const bytes = Buffer.alloc(length);
  bytes.set(address);
  if (family === IPV4) return bytes.join('.');
  return Array.from({ length: 8 }, (_, group) => bytes.readUInt16BE(group * 2).toString(16)).join(':');
}

/** Adds the SOA record to NXDOMAIN and to empty answers; its minimum limits how long they are cached (RFC 2308). */
function withSoa(context: ResolveContext, resolution: Resolution): Resolution {
  const isNegative = resolution.rcode === RCODE.NXDOMAIN || (resolution.rcode === RCODE.NOERROR && resolution.answers.length === 0);
  return isNegative ? { ...resolution, authorities: [soaRecord(context)] } : resolution;
}

function withoutAnswers(rcode: number): Resolution {
  return { rcode, answers: [], authorities: [] };
}

/** An answer without a question section, for a question that could not be decoded. */
function bareAnswer(id: number, echoedFlags: number, rcode: number): Buffer {
  const header = Buffer.alloc(12);
  header.writeUInt16BE(id, 0);
  header.writeUInt16BE(0x8000 | echoedFlags | rcode, 2);
  return header;
}
