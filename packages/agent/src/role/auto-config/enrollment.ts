import type { RuntimeConfig } from '@lictor/config/internal';
import type { GossipPool } from '@lictor/gossip';
import { LictorError } from '@lictor/protocol/internal';
import type { Enrollment } from '../auto-encrypt-client.ts';
import type { RoleDeps } from '../role.ts';
import { IdentityFile } from './identity-file.ts';
import { addressesOf, introductionOf } from './introduction.ts';
import { RenewedSettings } from './renewed-settings.ts';

/**
 * How a client with `auto_config` gets a certificate without having one: by its intro token. The same answer renews its settings.
 * @returns undefined without `auto_config`
 */
export function createAutoConfigEnrollment(config: RuntimeConfig, lan: GossipPool, deps: RoleDeps): Enrollment | undefined {
  const { autoConfig, dataDir, nodeName } = config;
  if (autoConfig === undefined || dataDir === null || deps.fetched === undefined) return undefined;
  const settings = new RenewedSettings({ ...deps, ...deps.fetched, keyring: lan.keyring });
  return {
    kind: 'auto-config',
    dnsSans: autoConfig.dnsSans,
    ipSans: autoConfig.ipSans,
    servers: addressesOf(config, autoConfig),
    store: new IdentityFile(dataDir, config, deps.logger),
    enroll: async (calls, address, { csr }, { signal }) => {
      const reply = await calls.introduce(address, { ...(await introductionOf(config, autoConfig)), csr }, signal);
      if (reply.Certificate === undefined) throw new LictorError('rejected', 'the server has sent no certificate');
      settings.introduced(reply);
      return { index: reply.Certificate.IssuedCert.ModifyIndex, value: reply.Certificate };
    },
    follow: (server, reenroll, signal) => settings.follow(nodeName, server, () => reenroll('the servers refuse its token'), signal),
  };
}
