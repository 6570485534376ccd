import { createHash } from 'node:crypto';
import { formatUuid } from '@lictor/base';
import { allowAll } from '@lictor/mesh/internal';
import { type AclToken, type AutoConfigReply, LictorError, rejected } from '@lictor/protocol/internal';
import type { AclLeader } from '../../../acl/leader.ts';
import { createNodeToken } from '../../../acl/token-writer.ts';
import { hasFeature } from '../../../fsm/features.ts';
import { aclTokensTable } from '../../../state/tables/acl.ts';
import { rowKey } from '../../../state/tables/keys.ts';
import type { ReadEndpoints, WriteContext, WriteEndpoint, WriteEndpoints } from '../../types.ts';
import { type AutoEncryptServices, requireAgents, requireDatacenter, toSignedAgentCert } from '../auto-encrypt.ts';
import { type CaOperations, requireEnabled } from '../connect-ca.ts';
import type { IntroTokenAuthorizer } from './authorizer.ts';

/** What a server hands to client agents besides their token and certificate. */
export type ClientSettings = Pick<AutoConfigReply, 'Settings' | 'Secrets'>;

export interface AutoConfigServices {
  /** Undefined unless `auto_config.authorization.enabled` is set. */
  readonly introTokens: IntroTokenAuthorizer | undefined;
  readonly clientSettings: () => ClientSettings;
  readonly acl: Pick<AclLeader, 'hasTokens'> | undefined;
  /** Null when `connect.enabled` is false. */
  readonly connectCa: CaOperations | null;
  readonly autoEncrypt: AutoEncryptServices;
}

export function createAutoConfigReads({ introTokens, clientSettings }: AutoConfigServices) {
  return {
    'AutoConfig.Settings': () => {
      requireAutoConfig(introTokens !== undefined);
      return clientSettings().Settings;
    },
  } satisfies ReadEndpoints;
}

export function createAutoConfigWrites({ introTokens, clientSettings, acl, connectCa, autoEncrypt }: AutoConfigServices) {
  const initial: WriteEndpoint<'AutoConfig.InitialConfiguration'> = async ({ node, datacenter, jwt, csr }, context) => {
    requireAutoConfig(introTokens !== undefined);
    requireEnabled(connectCa !== null);
    requireDatacenter(datacenter, context.datacenter);
    await introTokens.authorize(node, jwt, context.options.signal);
    if (acl?.hasTokens === false) {
      const message = `Agent Auto Configuration requires local token usage to be enabled in this datacenter: ${datacenter}`;
      throw rejected(message);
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
  if (!isEnabled) throw rejected('Auto Config is disabled');
}

function requireCsrOf(node: string, csr: string): void {
  const nodes = requireAgents(csr);
  if (nodes.length === 1 && nodes[0] === node) return;
  throw new LictorError('permission-denied', `Permission denied: the certificate signing request is not for the node ${node}`);
}

/**
 * Returns the secret of a local token that has the node's identity and nothing else. The accessor follows from the node's name, so that
 * repeated requests do not pile up tokens, as they do in Consul. A token that an operator has changed is passed over for the next accessor.
 * @throws LictorError
 */
async function nodeTokenFor(node: string, context: WriteContext): Promise<string> {
  const { datacenter } = context;
  const reader = context.reader();
  if (!hasFeature(reader, 'acls')) throw new LictorError('unavailable', 'no token can be written until all servers support ACLs');
  for (let generation = 0; ; generation++) {
    const AccessorID = uuidOf(['auto_config', datacenter, node, generation].join('/'));
    const found = reader.peek(aclTokensTable, rowKey(AccessorID));
    if (found !== undefined && !isOnlyOfNode(found, node, datacenter)) continue;
    if (found !== undefined) return found.SecretID;
    const fields = { AccessorID, Description: `Auto Config Token for Node ${JSON.stringify(node)}` };
    return (await createNodeToken(fields, { NodeName: node, Datacenter: datacenter }, context)).value.SecretID;
  }
}

function isOnlyOfNode(token: AclToken, node: string, datacenter: string): boolean {
  const { Policies, Roles, ServiceIdentities, TemplatedPolicies, NodeIdentities } = token;
  const grants = [Policies, Roles, ServiceIdentities, TemplatedPolicies, NodeIdentities].flat();
  const isOfNode = NodeIdentities.some(({ NodeName, Datacenter }) => NodeName === node && Datacenter === datacenter);
  return isOfNode && grants.length === 1 && token.Local && token.ExpirationTime === '';
}

function uuidOf(text: string): string {
  return formatUuid(createHash('sha256').update(text).digest('hex'));
}
