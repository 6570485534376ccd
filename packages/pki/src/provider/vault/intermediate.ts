import { type Clock, type Logger, oneAtATime } from '@lictor/base';
import { parseCertificate, type ParsedCertificate } from '../../certificate/parse.ts';
import { invalidConfig, PkiError } from '../../errors.ts';
import { hasStatus } from './client.ts';
import { deleteIssuer, importIssuer, type Issuer, makeDefault, readIssuer } from './issuers.ts';
import { lifetimeUnder, type PkiMount } from './pki-mount.ts';
import { type CaFields, isIssuedBy, isSelfIssued } from './root.ts';

interface IntermediateOptions {
  readonly mount: PkiMount;
  readonly rootMount: PkiMount;
  readonly root: ParsedCertificate;
  /** The SPIFFE ID of the trust domain. */
  readonly uri: string;
  readonly ttlMs: number;
  readonly newCaFields: () => CaFields;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * The issuer that signs leaves under one root.
 *
 * 1. It is the mount's default issuer whenever the root has signed that for this trust domain, so a new leader and a cluster that comes from
 *    Consul go on with what is there.
 * 2. Leaves are signed by its ID. During a rotation within one mount, the old root's instance is therefore not affected by the new default.
 * 3. Only an issuer that this instance has used is ever deleted.
 * 4. Changes run one at a time.
 */
export class Intermediate {
  readonly #options: IntermediateOptions;
  #issuer: Issuer | undefined;
  /** The default issuer of another root or trust domain, which becomes the default again if this instance is removed. */
  #previousDefault: Issuer | undefined;
  #isRemoved = false;
  readonly #inTurn = oneAtATime();

  constructor(options: IntermediateOptions) {
    this.#options = options;
  }

  /** Returns the issuer in use, and asks Vault only when there is none yet or it is `gone`. */
  async current(signal: AbortSignal | undefined, gone?: Issuer): Promise<Issuer> {
    const known = (): Issuer | undefined => (this.#issuer === gone ? undefined : this.#issuer);
    return known() ?? this.#change(async () => known() ?? this.#findOrCreate(signal));
  }

  /** Reads the issuer from Vault again, and creates one if none can be used. */
  refresh(signal: AbortSignal | undefined): Promise<Issuer> {
    return this.#change(() => this.#findOrCreate(signal));
  }

  renew(signal: AbortSignal | undefined): Promise<Issuer> {
    return this.#change(() => this.#create(signal));
  }

  /** Deletes the issuer with its key. */
  remove(signal: AbortSignal | undefined): Promise<void> {
    return this.#change(async () => {
      const { mount } = this.#options;
      const issuer = this.#issuer;
      this.#isRemoved = true;
      this.#issuer = undefined;
      if (issuer === undefined) return;
      if (this.#previousDefault !== undefined && (await readIssuer(mount, 'default', signal))?.id === issuer.id) {
        await mount.attempt('restore the default issuer', makeDefault(mount, this.#previousDefault, signal));
      }
      await deleteIssuer(mount, issuer, signal);
    });
  }

  #change<Value>(run: () => Promise<Value>): Promise<Value> {
    return this.#inTurn(() => {
      if (this.#isRemoved) throw new PkiError('not-initialized', 'provider not initialized');
      return run();
    });
  }

  async #findOrCreate(signal: AbortSignal | undefined): Promise<Issuer> {
    const { mount, clock } = this.#options;
    for (const reference of this.#issuer === undefined ? ['default'] : ['default', this.#issuer.id]) {
      const found = await readIssuer(mount, reference, signal);
      if (found === undefined || !this.#isOwn(found)) continue;
      this.#issuer = found;
      if (clock.now() <= found.certificate.notAfterMs) return found;
    }
    return this.#create(signal);
  }

  #isOwn({ keyId, certificate }: Issuer): boolean {
    return keyId !== '' && isIssuedBy(certificate, this.#options.root) && certificate.uris.includes(this.#options.uri);
  }

  async #create(signal: AbortSignal | undefined): Promise<Issuer> {
    const { mount, logger } = this.#options;
    const oldDefault = await readIssuer(mount, 'default', signal);
    if (oldDefault !== undefined && oldDefault.keyId !== '' && isSelfIssued(oldDefault.certificate)) {
      throw invalidConfig(`IntermediatePKIPath ${mount.path} holds a root CA: the intermediate needs a mount of its own`);
    }
    const issuer = await this.#issue(signal);
    await this.#undoIfRefused(makeDefault(mount, issuer, signal), () => deleteIssuer(mount, issuer, signal));
    const replaced = this.#issuer;
    this.#issuer = issuer;
    if (oldDefault !== undefined && !this.#isOwn(oldDefault)) this.#previousDefault = oldDefault;
    logger.info('created an intermediate in Vault', {
      path: mount.path,
      expiration: new Date(issuer.certificate.notAfterMs).toISOString(),
    });
    if (replaced !== undefined) await mount.attempt('delete the previous intermediate', deleteIssuer(mount, replaced, signal));
    return issuer;
  }

  async #issue(signal: AbortSignal | undefined): Promise<Issuer> {
    const { mount, root, ttlMs, newCaFields, clock } = this.#options;
    const lifetime = lifetimeUnder(root, ttlMs, clock.now());
    const generated = await mount.send('write', 'intermediate/generate/internal', signal, newCaFields());
    const keyId = generated.textAt('data', 'key_id');
    const signing = this.#signByRoot({ csr: generated.textAt('data', 'csr'), ...lifetime }, signal);
    const importing = signing.then((bundlePem) => importIssuer(mount, bundlePem, keyId, signal));
    return this.#undoIfRefused(importing, () => mount.send('delete', `key/${keyId}`, signal));
  }

  /** The server retries for as long as a rule is missing, and each attempt would leave a key behind. A step without an answer may have worked. */
  async #undoIfRefused<Value>(step: Promise<Value>, undo: () => Promise<unknown>): Promise<Value> {
    try {
      return await step;
    } catch (error) {
      if (!hasStatus(error, 0)) await this.#options.mount.attempt('delete an unused key', undo());
      throw error;
    }
  }

  async #signByRoot(fields: CaFields, signal: AbortSignal | undefined): Promise<string> {
    const { rootMount, root } = this.#options;
    const answer = await rootMount.send('write', 'root/sign-intermediate', signal, {
      ...fields,
      use_csr_values: true,
      format: 'pem_bundle',
    });
    const bundlePem = answer.textAt('data', 'certificate');
    if (isIssuedBy(parseCertificate(bundlePem), root)) return bundlePem;
    throw new Error(
      `the default issuer of ${rootMount.path} is no longer the root of the mesh: restore it, and rotate with a new RootPKIPath`,
    );
  }
}
