import type { SecureContext } from 'node:tls';
import { type OutgoingTlsOptions, Trust } from '@lictor/pki/internal';
import type { TlsMaterial, TlsParameters } from '@lictor/pki/tls';

/** The client certificate and the CAs that checks use instead of this machine's CAs. */
export interface CheckTlsMaterial extends TlsMaterial, TlsParameters {}

/** The trust of an agent's checks. All checks share it, because its TLS context holds every CA of the machine. */
export class CheckTls {
  readonly #agentMaterial: () => CheckTlsMaterial | undefined;
  readonly #trusts = new Map<boolean, Trust>();

  /**
   * @param agentSide returns the TLS material for `enable_agent_tls_for_checks`. Without it, checks have no client certificate and trust
   * the machine's CAs
   */
  constructor(agentSide: () => CheckTlsMaterial | undefined = () => undefined) {
    this.#agentMaterial = agentSide;
  }

  /** The options for a connection to `host`. @param isVerified whether the server's certificate is verified */
  optionsFor(host: string, isVerified: boolean): Promise<OutgoingTlsOptions> {
    return this.#trust(isVerified).loadOptionsFor(host);
  }

  /** The TLS context of `optionsFor`, which is the same for all hosts. */
  async secureContext(isVerified: boolean): Promise<SecureContext> {
    return (await this.optionsFor('', isVerified)).secureContext;
  }

  /** Makes later checks read all files again. */
  reset(): void {
    this.#trusts.clear();
  }

  #trust(isVerified: boolean): Trust {
    const known = this.#trusts.get(isVerified);
    if (known !== undefined) return known;
    const material = this.#agentMaterial();
    // An agent without a configured CA trusts the machine's CAs.
    const caPems = material?.caPems.length ? material.caPems : undefined;
    const trust = new Trust({ ...material, caPems, isVerified, allowsCommonName: false });
    this.#trusts.set(isVerified, trust);
    return trust;
  }
}
