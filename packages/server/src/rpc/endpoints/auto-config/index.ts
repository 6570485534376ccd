import { allowAll } from '@lictor/mesh/internal';
import { type AutoConfigReply, LictorError } from '@lictor/protocol/internal';
import type { AclLeader } from '../../../acl/leader.ts';
import type { ReadEndpoint, ReadEndpoints, WriteEndpoint, WriteEndpoints } from '../../types.ts';
import { type AutoEncryptServices, requireAgents, requireDatacenter, toSignedAgentCert } from '../auto-encrypt.ts';
import { type CaOperations, requireEnabled } from '../connect-ca.ts';
import type { IntroTokenAuthorizer } from './authorizer.ts';
import { nodeTokenFor } from './node-token.ts';

/** What a server hands to client agents besides their token and certificate. */
export type ClientSettings = Pick<AutoConfigReply, 'Settings' | 'Secrets'>;

export interface AutoConfigServices {
  /** Undefined unless `auto_config.authorization.enabled` is set. */
  readonly introTokens: IntroTokenAuthorizer | undefined;
  readonly clientSettings: () => ClientSettings;
  readonly acl: Pick<AclLeader, 'hasTokens'> | undefined;
  readonly connectCa: CaOperations | null;
  readonly autoEncrypt: AutoEncryptServices;
}

export function createAutoConfigReads({ introTokens, clientSettings }: AutoConfigServices) {
  const settings: ReadEndpoint<'AutoConfig.Settings'> = () => {
    requireAutoConfig(introTokens !== undefined);
    return clientSettings().Settings;
  };
  return { 'AutoConfig.Settings': settings } satisfies ReadEndpoints;
}

export function createAutoConfigWrites({ introTokens, clientSettings, acl, connectCa, autoEncrypt }: AutoConfigServices) {
  const initial: WriteEndpoint<'AutoConfig.InitialConfiguration'> = async ({ node, datacenter, jwt, csr }, context) => {
    requireAutoConfig(introTokens !== undefined);
    requireEnabled(connectCa !== null);
    requireDatacenter(datacenter, context.datacenter);
    await introTokens.authorize(node, jwt, context.options.signal);
    if (acl?.hasTokens === false) {
      const message = `Agent Auto Configuration requires local token usage to be enabled in this datacenter: ${datacenter}`;
      throw new LictorError('rejected', message);
    }
    if (csr !== undefined) requireCsrOf(node, csr);
    // The intro token has authorised the only identity in the request.
    const issued = csr === undefined ? undefined : (await connectCa.sign(csr, allowAll)).value;
    const token = acl === undefined ? undefined : await nodeTokenFor(node, context);
    const { Settings, Secrets } = clientSettings();
    context.logger.info('gave a client agent its configuration', { node, certificate: issued !== undefined });
    const reader = context.reader();
    return {
      index: reader.appliedIndex,
      value: {
        Settings,
        Secrets: { ...Secrets, ...(token !== undefined && { 'acl.tokens.agent': token }) },
        ...(issued !== undefined && { Certificate: toSignedAgentCert(issued, reader, autoEncrypt) }),
      },
    };
  };
  return { 'AutoConfig.InitialConfiguration': initial } satisfies WriteEndpoints;
}

/** @throws LictorError with Consul's message */
export function requireAutoConfig(isEnabled: boolean): asserts isEnabled {
  if (!isEnabled) throw new LictorError('rejected', 'Auto Config is disabled');
}

function requireCsrOf(node: string, csr: string): void {
  const nodes = requireAgents(csr);
  if (nodes.length === 1 && nodes[0] === node) return;
  throw new LictorError('permission-denied', `Permission denied: the certificate signing request is not for the node ${node}`);
}
