import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type Logger, messageOf } from '@lictor/base';
import type { EnrolledIdentity } from '@lictor/client-agent/internal';
import type { RuntimeConfig } from '@lictor/config/internal';
import type { GossipPool } from '@lictor/gossip';
import { LictorError, schema, Secret } from '@lictor/protocol/internal';
import { type FileFormat, VersionedFile } from '../../settings/versioned-file.ts';
import type { Enrollment } from '../auto-encrypt-client.ts';
import type { RoleDeps } from '../role.ts';
import { addressesOf, introductionOf } from './introduction.ts';
import { RenewedSettings } from './renewed-settings.ts';

const { boolean, guard, list, object, string } = schema;
const storedIdentity = object({
  nodeName: string(),
  datacenter: string(),
  certPem: string(),
  keyPem: string(),
  manualCaPems: list(string()),
  meshCaPems: list(string()),
  verifiesServerHostname: boolean(),
  rootId: string(),
});
type StoredIdentity = schema.Immutable<schema.Infer<typeof storedIdentity>>;

const isStoredIdentity = guard(storedIdentity);
const FORMAT: FileFormat<StoredIdentity> = {
  version: 1,
  whenDamaged: 'the stored certificate is damaged, and is requested again',
  parse: (fields) => (isStoredIdentity(fields) ? fields : undefined),
};

/**
 * How a client with `auto_config` gets a certificate without having one: by its intro token. The same answer renews its settings.
 * @returns undefined without `auto_config`
 */
export function createAutoConfigEnrollment(config: RuntimeConfig, lan: GossipPool, deps: RoleDeps): Enrollment | undefined {
  const { autoConfig, dataDir, nodeName } = config;
  if (autoConfig === undefined || dataDir === null || deps.fetched === undefined) return undefined;
  const settings = new RenewedSettings({ ...deps, ...deps.fetched, keyring: lan.keyring });
  const current = () => deps.currentConfig().autoConfig ?? autoConfig;
  return {
    kind: 'auto-config',
    dnsSans: autoConfig.dnsSans,
    ipSans: autoConfig.ipSans,
    servers: () => addressesOf(config, current()),
    store: new IdentityFile(dataDir, config, deps.logger),
    enroll: async (calls, address, { csr }, { signal }) => {
      const reply = await calls.introduce(address, { ...(await introductionOf(config, current())), csr }, signal);
      if (reply.Certificate === undefined) throw new LictorError('rejected', 'the server has sent no certificate');
      settings.introduced(reply);
      return { index: reply.Certificate.IssuedCert.ModifyIndex, value: reply.Certificate };
    },
    follow: (server, reenroll, signal) => settings.follow(nodeName, server, () => reenroll('the servers refuse its token'), signal),
  };
}

/** Keeps the certificate and key of a client with `auto_config`, so that it can start again after its JWT has expired. */
class IdentityFile {
  readonly #file: VersionedFile<StoredIdentity>;
  readonly #owner: Pick<RuntimeConfig, 'nodeName' | 'datacenter'>;
  readonly #logger: Logger;
  #stored: StoredIdentity | undefined;

  constructor(dataDir: string, { nodeName, datacenter }: RuntimeConfig, logger: Logger) {
    this.#file = new VersionedFile(join(dataDir, 'fetched-certificate.json'), FORMAT, logger);
    this.#owner = { nodeName, datacenter };
    this.#logger = logger;
  }

  /** Returns undefined when no certificate of this node is stored. @throws LictorError for a file of a newer version */
  read(): EnrolledIdentity | undefined {
    this.#stored = this.#file.read();
    if (this.#stored === undefined) return undefined;
    const { nodeName, datacenter, keyPem, ...identity } = this.#stored;
    return isDeepStrictEqual({ nodeName, datacenter }, this.#owner) ? { ...identity, keyPem: new Secret(keyPem) } : undefined;
  }

  /** A failure is only logged, because a full disk must not keep a renewed certificate from being used. */
  write({ keyPem, rootId = '', ...identity }: EnrolledIdentity): void {
    const next = { ...this.#owner, ...identity, keyPem: keyPem.reveal(), rootId };
    if (isDeepStrictEqual(next, this.#stored)) return;
    try {
      this.#file.write(next);
      this.#stored = next;
    } catch (error) {
      this.#logger.error('the certificate cannot be stored, so the next start may need a valid intro token', { error: messageOf(error) });
    }
  }
}
