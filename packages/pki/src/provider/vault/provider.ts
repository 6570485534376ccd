import { caCommonName } from '../../certificate/names.ts';
import { parseCertificate, type ParsedCertificate } from '../../certificate/parse.ts';
import { CSR_LABEL } from '../../csr/csr.ts';
import { initialized, PkiError } from '../../errors.ts';
import { encodePem } from '../../pem/pem.ts';
import { formatSpiffeId, trustDomainOf } from '../../spiffe/spiffe.ts';
import type { CaProvider, CaProviderOptions, LeafSigningRequest } from '../provider.ts';
import { hasStatus, VaultClient } from './client.ts';
import { parseVaultCaConfig, VAULT_CONFIG_KEYS, VAULT_PROVIDER, type VaultCaConfig } from './config.ts';
import { checkCredentialFiles } from './credential-files.ts';
import { Intermediate } from './intermediate.ts';
import { isMissingIssuer, type Issuer } from './issuers.ts';
import { lifetimeUnder, PkiMount, seconds } from './pki-mount.ts';
import type { VaultDependencies } from './ports.ts';
import { type CaFields, ensureRoot, isSelfIssued, readChainAbove } from './root.ts';
import { VaultSession } from './session.ts';

/** Consul's role `leaf-cert` copies names from the request. It is left as it is, because a Consul cluster may still use the same mount. */
const LEAF_ROLE = 'lictor-leaf';
/** Consul gives its mounts this description too. Only a mount that has it is ever unmounted. */
const INTERMEDIATE_DESCRIPTION = 'intermediate CA backend for Consul Connect';

interface Configured {
  readonly config: VaultCaConfig;
  readonly clusterId: string;
  readonly session: VaultSession;
  readonly rootMount: PkiMount;
  readonly mount: PkiMount;
}

interface Rooted {
  readonly root: ParsedCertificate;
  readonly intermediate: Intermediate;
}

/** The CA whose keys are in two PKI secrets engines of HashiCorp Vault: one for the root, and one for the intermediate that signs leaves. */
export class VaultCaProvider implements CaProvider {
  readonly configKeys = VAULT_CONFIG_KEYS;
  readonly #deps: VaultDependencies;
  #configured: Configured | undefined;
  #rooted: Rooted | undefined;

  constructor(deps: VaultDependencies) {
    this.#deps = deps;
  }

  async configure({ clusterId, config: raw }: CaProviderOptions, signal?: AbortSignal): Promise<void> {
    const { clock, logger, environment, credentialFiles, connect } = this.#deps;
    const config = parseVaultCaConfig(raw, environment);
    checkCredentialFiles(config, credentialFiles);
    const session = new VaultSession(new VaultClient(config.address, connect(config.tls), clock), config, this.#deps);
    const mount = new PkiMount(config.intermediate, session, logger);
    this.#configured = { config, clusterId, session, mount, rootMount: new PkiMount(config.root, session, logger) };
    await session.start(signal);
    await prepareIntermediateMount(mount, config, signal);
  }

  /** Everything follows from the configuration and from what is in Vault. */
  state(): null {
    return null;
  }

  async generateRoot(signal?: AbortSignal): Promise<string> {
    const { config, clusterId, mount, rootMount } = initialized(this.#configured);
    const { clock, logger, random } = this.#deps;
    const uri = formatSpiffeId({ kind: 'signing', trustDomain: trustDomainOf(clusterId) });
    const newCaFields = (): CaFields => ({
      common_name: caCommonName(VAULT_PROVIDER, clusterId, random),
      uri_sans: uri,
      key_type: config.keyType,
      key_bits: config.keyBits,
    });
    const pem = await ensureRoot(rootMount, newCaFields(), config.rootCertTtlMs, signal);
    const root = parseCertificate(pem);
    const ttlMs = config.intermediateCertTtlMs;
    this.#rooted ??= { root, intermediate: new Intermediate({ mount, rootMount, root, uri, ttlMs, newCaFields, clock, logger }) };
    return pem;
  }

  async rootChain(signal?: AbortSignal): Promise<string> {
    return readChainAbove(initialized(this.#configured).rootMount, initialized(this.#rooted).root, signal);
  }

  async activeLeafSigningCert(signal?: AbortSignal): Promise<string> {
    return (await initialized(this.#rooted).intermediate.refresh(signal)).pem;
  }

  async renewIntermediate(signal?: AbortSignal): Promise<string> {
    return (await initialized(this.#rooted).intermediate.renew(signal)).pem;
  }

  async sign(request: LeafSigningRequest, signal?: AbortSignal): Promise<string> {
    const { intermediate } = initialized(this.#rooted);
    const issuer = await intermediate.current(signal);
    try {
      return await this.#signWith(issuer, request, signal);
    } catch (error) {
      // A renewal deletes the previous issuer, whether this server or a Consul cluster on the same mount has made it.
      if (!isMissingIssuer(error)) throw error;
      return this.#signWith(await intermediate.current(signal, issuer), request, signal);
    }
  }

  signIntermediate(): Promise<string> {
    return Promise.reject(new PkiError('invalid-csr', 'the Vault provider does not sign intermediates for others'));
  }

  async crossSign(root: ParsedCertificate, signal?: AbortSignal): Promise<string> {
    if (!isSelfIssued(root)) {
      throw new PkiError(
        'cross-signing-disabled',
        'Vault cross-signs only a self-signed root: rotate to the provider "consul" first, and from there to this root',
      );
    }
    const certificate = encodePem('CERTIFICATE', root.raw);
    const answer = await initialized(this.#configured).rootMount.send('sudo', 'root/sign-self-issued', signal, { certificate });
    return answer.textAt('data', 'certificate');
  }

  supportsCrossSigning(): boolean {
    return true;
  }

  /** The root's mount belongs to the operator, who rotates by naming another. */
  renewalState(): null {
    return null;
  }

  /** Deletes the intermediate. The root stays, because it may be older than the mesh and have other uses. */
  async cleanup(signal?: AbortSignal): Promise<void> {
    const { mount } = initialized(this.#configured);
    await this.#rooted?.intermediate.remove(signal);
    await mount.attempt('unmount the unused secrets engine', unmountIfUnused(mount, signal));
  }

  stop(): void {
    this.#configured?.session.stop();
  }

  async #signWith(issuer: Issuer, { csr, id }: LeafSigningRequest, signal: AbortSignal | undefined): Promise<string> {
    const { config, mount } = initialized(this.#configured);
    const answer = await mount.send('write', `issuer/${issuer.id}/sign/${LEAF_ROLE}`, signal, {
      csr: encodePem(CSR_LABEL, csr.raw),
      uri_sans: [formatSpiffeId(id)],
      alt_names: csr.extensions.names.dnsNames.join(','),
      ip_sans: csr.extensions.names.ips,
      ...lifetimeUnder(issuer.certificate, config.leafCertTtlMs, this.#deps.clock.now()),
    });
    return answer.textAt('data', 'certificate');
  }
}

async function prepareIntermediateMount(mount: PkiMount, config: VaultCaConfig, signal: AbortSignal | undefined): Promise<void> {
  const limits = { max_lease_ttl: seconds(config.intermediateCertTtlMs) };
  if ((await mount.readCa(signal)) === undefined) await mount.create(INTERMEDIATE_DESCRIPTION, limits, signal);
  else await mount.attempt('tune the mount of the intermediate', mount.manage('write', '/tune', signal, limits));
  await mount.send('write', `roles/${LEAF_ROLE}`, signal, {
    // Only the key comes from the request. Vault would turn its common name, which no ACL covers, into a DNS name.
    use_csr_common_name: false,
    use_csr_sans: false,
    require_cn: false,
    // The server has checked the names that it passes.
    allow_any_name: true,
    allowed_uri_sans: 'spiffe://*',
    key_type: 'any',
    no_store: true,
  });
  await mount.attempt('enable auto-tidy', mount.send('write', 'config/auto-tidy', signal, { enabled: true, tidy_expired_issuers: true }));
}

async function unmountIfUnused(mount: PkiMount, signal: AbortSignal | undefined): Promise<void> {
  if ((await mount.manage('read', '', signal)).at('data', 'description') !== INTERMEDIATE_DESCRIPTION) return;
  try {
    await mount.send('list', 'keys', signal);
  } catch (error) {
    // Vault answers an empty list with 404.
    if (!hasStatus(error, 404)) throw error;
    await mount.manage('delete', '', signal);
  }
}
