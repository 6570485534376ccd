import type { SecureContext } from 'node:tls';
import { lazyPromise } from '@lictor/base';
import { SliceQueue, systemClock } from '@lictor/base/system';
import { Secret } from '@lictor/protocol/internal';
import { readMachineCas, readMachineCasNow } from './machine-cas.ts';
import { buildSecureContext, secureContextOptions } from './secure-context.ts';
import { identityOf, type ServerIdentity } from './server-identity.ts';
import type { TlsMaterial, TlsParameters } from './types.ts';

/**
 * The settings of a TLS client. The certificate and key are the client's own; by default it presents none, and uses TLS 1.2 or later with
 * Node's ciphers.
 */
export interface TrustSettings extends Partial<Omit<TlsMaterial, 'caPems'>>, Partial<TlsParameters> {
  /** The only certificates to trust, as PEM. Default: the CAs of the machine. An empty list trusts no server. */
  readonly caPems?: readonly string[] | undefined;
  /** Whether the server's certificate is verified. Default: true. */
  readonly isVerified?: boolean;
  /**
   * Whether the common name counts for a certificate that has no DNS name. Go and Envoy refuse such certificates, but most clients of
   * earlier releases accepted them, and an upgrade must not cut those off from their servers. Default true.
   */
  readonly allowsCommonName?: boolean;
}

/** The options of node:tls and node:https for a connection to one server. */
export interface OutgoingTlsOptions extends ServerIdentity {
  readonly secureContext: SecureContext;
  readonly rejectUnauthorized: boolean;
}

/**
 * Describes which servers a TLS client accepts. Every client outside the mesh's own mTLS takes its options from here.
 *
 * 1. Each configured certificate is a trust anchor, as in Go and Envoy: an issuing CA needs no root, and a server's own certificate no CA.
 * 2. The CAs of the machine apply only when none is configured. Node's own list stands in for them on a machine without a CA store.
 * 3. The certificate must have the name or IP address that the caller passes, whatever the Host header says. Only a name is sent as SNI.
 *
 * An instance builds its TLS context once, so it should be kept for as long as its settings are valid.
 */
export class Trust {
  readonly #settings: TrustSettings;
  #context: SecureContext | undefined;
  readonly #machineCas = lazyPromise(() => new SliceQueue(systemClock).run(readMachineCas()));

  constructor(settings: TrustSettings = {}) {
    this.#settings = settings;
  }

  /**
   * The first call may read the machine's CAs without a pause, so a process that is serving should use `loadOptionsFor` for those.
   * @param host a name or an IP address, also in brackets
   * @throws Error when OpenSSL refuses a certificate or the key
   */
  optionsFor(host: string): OutgoingTlsOptions {
    const { isVerified = true, allowsCommonName = true } = this.#settings;
    return { secureContext: this.secureContext(), rejectUnauthorized: isVerified, ...identityOf(host, allowsCommonName) };
  }

  /** Like `optionsFor`, but the event loop runs while the machine's CAs are read. */
  async loadOptionsFor(host: string): Promise<OutgoingTlsOptions> {
    if (this.#context === undefined && this.#usesMachineCas) {
      // A CA store has hundreds of files.
      const caPems = await this.#machineCas();
      this.#context ??= this.#build(caPems);
    }
    return this.optionsFor(host);
  }

  /** Returns the TLS context alone, for a client that identifies its server by something other than a host name, such as a SPIFFE ID. */
  secureContext(): SecureContext {
    this.#context ??= this.#build(this.#usesMachineCas ? readMachineCasNow() : (this.#settings.caPems ?? []));
    return this.#context;
  }

  get #usesMachineCas(): boolean {
    return this.#settings.caPems === undefined && this.#settings.isVerified !== false;
  }

  /** Without `caPems`, Node's own list of CAs applies. */
  #build(caPems: readonly string[] | undefined): SecureContext {
    const { minVersion = 'TLSv1.2', ciphers = '', certPem = '', keyPem = new Secret('') } = this.#settings;
    const options = secureContextOptions({ minVersion, ciphers }, { caPems: caPems ?? [], certPem, keyPem });
    return buildSecureContext(caPems === undefined ? { ...options, ca: undefined } : options);
  }
}

/** Trusts the CAs of the machine, which are read once for the whole process, as in Go. */
export const MACHINE_TRUST: Trust = new Trust();

/**
 * The TLS options of a request to `url`, which are empty unless it begins with `https:`.
 * @param caPem the only certificates to trust; empty or absent for the CAs of the machine
 */
export async function tlsOptionsForUrl(url: URL, caPem = ''): Promise<Partial<OutgoingTlsOptions>> {
  if (url.protocol !== 'https:') return {};
  return (caPem === '' ? MACHINE_TRUST : new Trust({ caPems: [caPem] })).loadOptionsFor(url.hostname);
}

let machineCaPems: readonly string[] | undefined;

/** The CAs that `MACHINE_TRUST` stands for, as PEM, for the configuration of another program. */
export function machineCas(): readonly string[] {
  machineCaPems ??= readMachineCasNow() ?? process.getBuiltinModule('node:tls').getCACertificates();
  return machineCaPems;
}
