import {
  type Backoff,
  backoffMs,
  type BlockingQuery,
  type Clock,
  followQuery,
  joinHostPort,
  type Logger,
  longestBackoffMs,
  type Metrics,
  parseHostPortOr,
  type Random,
  type Timer,
} from '@lictor/base';
import { plainAddresses } from '@lictor/config/internal';
import { createCsr, DEFAULT_PARTITION, generatePrivateKey, parseCertificate, PkiError, type PrivateKey } from '@lictor/pki/internal';
import {
  type CaRoots,
  type IssuedCert,
  LictorError,
  NO_TOKEN,
  pauseBeforeRetry,
  type RpcReply,
  type RpcRequest,
  type Secret,
  type ServerRpc,
  type SignedAgentCert,
} from '@lictor/protocol/internal';
import { LeafMachine } from '../leaf/machine.ts';
import { askServers, type EnrollmentKind } from './ask-servers.ts';

export interface AutoEncryptOptions extends AgentCsrOptions {
  /** The time over which agents spread their renewals after a change of the root, ms. */
  readonly rootChangeSpreadMs: number;
  /** Names the requests of `enroll` in the log. Default: `auto-encrypt`. */
  readonly kind?: EnrollmentKind;
}

/** The agent's identity towards servers and HTTPS clients. */
export interface EnrolledIdentity {
  readonly certPem: string;
  readonly keyPem: Secret;
  /** PEM certificates of the CA that signed the servers' certificates. */
  readonly manualCaPems: readonly string[];
  /** PEM certificates of the mesh's CA: the root that signed this certificate, and earlier ones. */
  readonly meshCaPems: readonly string[];
  readonly verifiesServerHostname: boolean;
  /** The ID of the root that was active when the certificate was signed. */
  readonly rootId?: string;
}

export interface AutoEncryptDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** The servers' addresses as `ip:port`, in the order in which they are tried. */
  readonly addresses: () => Promise<readonly string[]>;
  /** Requests a certificate without having one. @throws LictorError */
  readonly enroll: (
    address: string,
    request: RpcRequest<'AutoEncrypt.Sign'>,
    options: { readonly token: Secret; readonly signal: AbortSignal },
  ) => Promise<RpcReply<'AutoEncrypt.Sign'>>;
  /** Calls the servers with the current certificate. */
  readonly server: ServerRpc;
  readonly token: () => Secret;
  /** Is called before each repeated request for the first certificate. */
  readonly rereadTokens?: (() => void) | undefined;
  /** Calls `listener` when new servers are found; returns the unsubscriber. */
  readonly onServersFound: (listener: () => void) => () => void;
  /** Puts the identity into use. @throws LictorError when it is invalid */
  readonly use: (identity: EnrolledIdentity) => void;
}

/** The interval at which wall-clock times are compared. A timer for days would not advance while a laptop sleeps. */
const TICK_MS = 5_000;
/** The mean pauses between requests for the first certificate. `pauseBeforeRetry` adds the jitter. */
const ENROLL_RETRY: Backoff = { firstMs: 1_000, maxMs: 60_000 };
const ROOTS_RETRY: Backoff = { firstMs: 5_000, maxMs: 5_000 };
/** The shortest time between two queries for the roots that bring no change. */
const ROOTS_IDLE_INTERVAL_MS = 1_000;
/** After this time without a successful call the agent enrols again: the servers may have been set up anew with another CA. */
const REENROLL_AFTER_MS = 60_000;

/**
 * Keeps the certificate of a client agent that gets it from the servers (`auto_encrypt.tls`, `auto_config`).
 *
 * 1. The private key is created here and is never sent. Each certificate has a new key.
 * 2. The agent requests its first certificate without one, and also the next one while its own is not valid. All other requests use the
 * current certificate.
 * 3. After a minute without a successful call it enrols again, because the servers may have been set up anew with another CA.
 * 4. An invalid certificate is never put into use; the current one stays.
 */
export class AutoEncrypt {
  readonly #options: AutoEncryptOptions;
  readonly #deps: AutoEncryptDeps;
  readonly #machine: LeafMachine;
  readonly #stopped = new AbortController();
  #identity: EnrolledIdentity | undefined;
  #trustDomain = UNKNOWN_TRUST_DOMAIN;
  #rootId = '';
  #validFromMs = 0;
  #validUntilMs = 0;
  /** The monotonic time since which all queries for the roots have failed. */
  #failingSinceMs: number | undefined;
  #timer: Timer | undefined;

  constructor(options: AutoEncryptOptions, deps: AutoEncryptDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#machine = new LeafMachine(deps.random, options.rootChangeSpreadMs);
  }

  /**
   * Resolves when the first certificate is in use, without a time limit. That is at once with the identity of an earlier run.
   * @throws LictorError `cancelled` when stopped
   */
  async start(earlier?: EnrolledIdentity): Promise<void> {
    if (earlier === undefined || !this.#resume(earlier)) await this.#enrollFirst();
    this.#tick();
    void this.#watchRoots();
  }

  /** An expired certificate is resumed too, so that the agent serves its node while the servers are away. */
  #resume(earlier: EnrolledIdentity): boolean {
    try {
      const { notBeforeMs, notAfterMs } = parseCertificate(earlier.certPem);
      this.#rootId = earlier.rootId ?? '';
      this.#use(earlier, { ValidAfter: new Date(notBeforeMs).toISOString(), ValidBefore: new Date(notAfterMs).toISOString() });
      return true;
    } catch (thrown) {
      this.#deps.logger.warn('the stored certificate cannot be used', { error: LictorError.from(thrown).message });
      return false;
    }
  }

  async #enrollFirst(): Promise<void> {
    const { clock, random, logger, onServersFound } = this.#deps;
    const { signal } = this.#stopped;
    for (let attempt = 1; ; attempt++) {
      const retryMs = longestBackoffMs(ENROLL_RETRY, attempt);
      this.#machine.request();
      try {
        await this.#enroll();
        break;
      } catch (thrown) {
        const error = LictorError.from(thrown);
        if (signal.aborted) throw new LictorError('cancelled', 'stopped while waiting for a certificate');
        this.#machine.failed(clock.now(), error.code === 'rate-limited');
        logger.error(error.message);
        logger.warn('this agent has no certificate yet and waits for the servers to sign one', { retry: `about ${retryMs / 1000}s` });
      }
      await pauseBeforeRetry(clock, random, { atMostMs: 1.5 * retryMs, meanMs: retryMs, onChange: onServersFound, signal });
      this.#deps.rereadTokens?.();
    }
  }

  stop(): void {
    this.#stopped.abort(new LictorError('cancelled', 'agent is shutting down'));
    this.#timer?.cancel();
  }

  #tick(): void {
    const { clock, metrics } = this.#deps;
    if (this.#stopped.signal.aborted) return;
    metrics.setGauge('agent.tls.cert.expiry', Math.round((this.#validUntilMs - clock.now()) / 1_000));
    if (this.#machine.tick(clock.now())) void this.#renew();
    this.#timer = clock.setTimer(TICK_MS, () => this.#tick());
  }

  async #renew(): Promise<void> {
    const { clock, logger } = this.#deps;
    try {
      if (clock.now() < this.#validFromMs) {
        logger.warn("agent's client certificate is not valid yet: this clock is behind, or that of the servers was ahead");
        await this.#enroll();
      } else if (clock.now() < this.#validUntilMs) {
        await this.#sign();
      } else {
        logger.warn("agent's client certificate has expired");
        await this.#enroll();
      }
      logger.info('the certificate of this agent was renewed', { validUntil: new Date(this.#validUntilMs).toISOString() });
    } catch (thrown) {
      if (this.#stopped.signal.aborted) return;
      const error = LictorError.from(thrown);
      this.#machine.failed(clock.now(), error.code === 'rate-limited');
      logger.warn('the certificate of this agent is not renewed yet', { error: error.message });
    }
  }

  /** Requests the next certificate with the current one. */
  async #sign(): Promise<void> {
    const before = this.#identity;
    if (before === undefined) return this.#enroll();
    const { csr, key } = await createAgentCsr(this.#options, this.#trustDomain);
    const { signal } = this.#stopped;
    const { value } = await this.#deps.server.call('ConnectCA.Sign', { csr }, { token: this.#deps.token(), signal });
    this.#use({ ...(this.#identity ?? before), certPem: value.CertPEM, keyPem: key.pem }, value);
  }

  async #enroll(): Promise<void> {
    const { datacenter } = this.#options;
    const { csr, key } = await createAgentCsr(this.#options, this.#trustDomain);
    const signed = await this.#requestFromServers({ csr, datacenter });
    const { IssuedCert, ConnectCARoots, ManualCARoots, VerifyServerHostname } = signed;
    this.#trustDomain = ConnectCARoots.TrustDomain;
    this.#rootId = ConnectCARoots.ActiveRootID;
    const meshCaPems = ConnectCARoots.Roots.map(({ RootCert }) => RootCert);
    const identity = { certPem: IssuedCert.CertPEM, keyPem: key.pem, manualCaPems: ManualCARoots, meshCaPems };
    this.#use({ ...identity, verifiesServerHostname: VerifyServerHostname }, IssuedCert);
  }

  async #requestFromServers(request: RpcRequest<'AutoEncrypt.Sign'>): Promise<SignedAgentCert> {
    const { enroll, token, addresses } = this.#deps;
    const { kind = 'auto-encrypt' } = this.#options;
    const ask = (address: string, signal: AbortSignal) => enroll(address, request, { token: token(), signal });
    return (await askServers({ kind, addresses: await addresses(), ask }, this.#deps, this.#stopped.signal)).value;
  }

  #use(signed: EnrolledIdentity, { ValidAfter, ValidBefore }: Pick<IssuedCert, 'ValidAfter' | 'ValidBefore'>): void {
    const identity = { ...signed, rootId: this.#rootId };
    this.#deps.use(identity);
    this.#identity = identity;
    this.#validFromMs = Date.parse(ValidAfter);
    this.#validUntilMs = Date.parse(ValidBefore);
    this.#machine.signed({ validFromMs: this.#validFromMs, validUntilMs: this.#validUntilMs, rootId: this.#rootId });
  }

  async #watchRoots(): Promise<void> {
    const { clock, random } = this.#deps;
    const query: BlockingQuery<RpcReply<'ConnectCA.Roots'>> = {
      ask: (cursor) => this.#readRoots(Number(cursor ?? 0)),
      cursorOf: ({ meta }) => meta.index,
      onFailure: (_error, failures) => backoffMs(ROOTS_RETRY, failures, random),
      idleIntervalMs: ROOTS_IDLE_INTERVAL_MS,
    };
    for await (const { answer } of followQuery(query, clock, this.#stopped.signal)) this.#followRoots(answer.value);
  }

  /** This query runs all the time, so its failures show when no server accepts the certificate any more. The agent then enrols again. */
  async #readRoots(minIndex: number): Promise<RpcReply<'ConnectCA.Roots'>> {
    const { server, clock } = this.#deps;
    try {
      const reply = await server.call('ConnectCA.Roots', {}, { token: NO_TOKEN, query: { minIndex }, signal: this.#stopped.signal });
      this.#failingSinceMs = undefined;
      return reply;
    } catch (thrown) {
      this.#failingSinceMs ??= clock.monotonic();
      if (clock.monotonic() - this.#failingSinceMs >= REENROLL_AFTER_MS) {
        this.#failingSinceMs = undefined;
        await this.reenroll('no server accepted the current one');
      }
      throw thrown;
    }
  }

  /** Requests a new certificate as if the agent had none. A failure is logged, and the current one stays. */
  async reenroll(reason: string): Promise<void> {
    // A renewal that is under way is left to finish, so that two requests do not race.
    if (this.#machine.state.kind !== 'valid' || this.#stopped.signal.aborted) return;
    const { logger } = this.#deps;
    try {
      await this.#enroll();
      logger.info(`requested a new certificate, because ${reason}`);
    } catch (thrown) {
      logger.debug('no server could be reached for a new certificate', { error: LictorError.from(thrown).message });
    }
  }

  #followRoots({ ActiveRootID, TrustDomain, Roots }: CaRoots): void {
    const { clock, logger, use } = this.#deps;
    if (this.#identity === undefined) return;
    const meshCaPems = Roots.map(({ RootCert }) => RootCert);
    this.#trustDomain = TrustDomain;
    this.#rootId = ActiveRootID;
    this.#machine.rootChanged(clock.now(), ActiveRootID);
    if (meshCaPems.join('') === this.#identity.meshCaPems.join('')) return;
    try {
      const next = { ...this.#identity, meshCaPems };
      use(next);
      this.#identity = next;
    } catch (thrown) {
      logger.error('failed to update Connect CA certificates', { error: LictorError.from(thrown).message });
    }
  }
}

export interface AgentCsrOptions {
  readonly datacenter: string;
  readonly nodeName: string;
  /** DNS names in addition to `localhost`; the loopback addresses are always included. */
  readonly dnsSans: readonly string[];
  readonly ipSans: readonly string[];
}

/** The placeholder in the first certificate request. The servers replace it by the real trust domain. */
const UNKNOWN_TRUST_DOMAIN = 'unknown';
const DNS_SANS = ['localhost'];
const IP_SANS = ['127.0.0.1', '::1'];

/**
 * Creates a key, which stays in this process, and a certificate request for it.
 * @throws LictorError `invalid-argument` for a name that no certificate can contain
 */
async function createAgentCsr(
  { datacenter, nodeName, dnsSans, ipSans }: AgentCsrOptions,
  trustDomain: string,
): Promise<{ readonly csr: string; readonly key: PrivateKey }> {
  const key = await generatePrivateKey('ec', 256);
  const id = { kind: 'agent', trustDomain, partition: DEFAULT_PARTITION, datacenter, node: nodeName } as const;
  try {
    return {
      key,
      csr: createCsr({ id, key, dnsNames: [...new Set([...DNS_SANS, ...dnsSans])], ips: [...new Set([...IP_SANS, ...ipSans])] }),
    };
  } catch (error) {
    if (error instanceof PkiError) throw new LictorError('invalid-argument', `Cannot generate CSR: ${error.message}`, { cause: error });
    throw error;
  }
}

export interface EnrollAddressesOptions {
  /** The addresses of `retry_join`: `host[:port]`, with the port of gossip. */
  readonly join: readonly string[];
  /** Whether the ports in `join` are those of RPC, as in `auto_config.server_addresses`. Default: false. */
  readonly hasRpcPorts?: boolean;
  /** This agent's `ports.server`; the servers should have the same. */
  readonly serverPort: number;
  /** Resolves a name to all of its addresses. */
  readonly resolve: (host: string) => Promise<readonly string[]>;
}

const MAX_ADDRESSES = 64;

/**
 * The servers from which a certificate is requested while gossip knows none: those of `retry_join`, as in Consul. Names that do not resolve
 * are left out.
 */
export async function enrollAddresses({ join, hasRpcPorts, serverPort, resolve }: EnrollAddressesOptions): Promise<readonly string[]> {
  const resolved = [...new Set(plainAddresses(join))].slice(0, MAX_ADDRESSES).map(async (address) => {
    const { host, port } = parseHostPortOr(address, serverPort);
    const ips = await resolve(host).catch(() => []);
    return ips.map((ip) => joinHostPort(ip, hasRpcPorts === true ? port : serverPort));
  });
  return [...new Set((await Promise.all(resolved)).flat())].slice(0, MAX_ADDRESSES);
}
