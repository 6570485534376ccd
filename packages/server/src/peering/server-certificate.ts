import { createSecureContext, type SecureContext } from 'node:tls';
import { allowAll } from '@lictor/mesh/internal';
import { createCsr, generatePrivateKey } from '@lictor/pki/internal';
import { peeringServerName } from '@lictor/protocol/internal';
import type { ConnectCa } from '../connect-ca/manager.ts';
import { readActiveRoot } from '../connect-ca/roots.ts';
import { type PeeringContext, readOwnIdentity } from './context.ts';

/** The shortest time between two requests to the CA, so that incoming handshakes cannot keep it busy. */
const RETRY_MS = 1000;
/** The same after a certificate that is not valid yet, because the next is no better while the clock of the CA's provider is ahead. */
const FUTURE_RETRY_MS = 30_000;

interface Issued {
  readonly serverName: string;
  readonly secureContext: SecureContext;
  readonly rootId: string | undefined;
  readonly validFromMs: number;
  readonly renewAtMs: number;
}

/** The certificate that the leader shows to peers. Its key is only in memory. */
export class ServerCertificate {
  readonly #ca: Pick<ConnectCa, 'sign'>;
  readonly #context: PeeringContext;
  #issued: Issued | undefined;
  #nextAttemptMs = 0;

  constructor(ca: Pick<ConnectCa, 'sign'>, context: PeeringContext) {
    this.#ca = ca;
    this.#context = context;
  }

  secureContextFor(serverName: string): SecureContext | undefined {
    return this.#issued?.serverName === serverName ? this.#issued.secureContext : undefined;
  }

  /** Requests a new certificate unless there is one of the active root in the first half of its lifetime. It never rejects. */
  async refresh(): Promise<void> {
    const { clock, store, logger } = this.#context;
    const rootId = readActiveRoot(store.reader())?.ID;
    const issued = this.#issued;
    const isFresh = issued !== undefined && issued.rootId === rootId && clock.now() >= issued.validFromMs && clock.now() < issued.renewAtMs;
    if (isFresh || clock.monotonic() < this.#nextAttemptMs) return;
    this.#nextAttemptMs = clock.monotonic() + RETRY_MS;
    try {
      this.#issued = { ...(await this.#issue()), rootId };
      if (clock.now() < this.#issued.validFromMs) this.#nextAttemptMs = clock.monotonic() + FUTURE_RETRY_MS;
    } catch (error) {
      logger.warn('the certificate for peers could not be issued', { error });
    }
  }

  async #issue(): Promise<Omit<Issued, 'rootId'>> {
    const { clock, store, datacenter } = this.#context;
    const trustDomain = readOwnIdentity(store.reader(), datacenter).TrustDomain;
    const serverName = peeringServerName(datacenter, trustDomain);
    const key = await generatePrivateKey('ec', 256);
    const { value } = await this.#ca.sign(
      createCsr({ id: { kind: 'server', trustDomain, datacenter }, key, dnsNames: [serverName] }),
      allowAll,
    );
    const secureContext = createSecureContext({ cert: value.CertPEM, key: key.pem.reveal() });
    const validFromMs = Date.parse(value.ValidAfter);
    return { serverName, secureContext, validFromMs, renewAtMs: (clock.now() + Date.parse(value.ValidBefore)) / 2 };
  }
}
