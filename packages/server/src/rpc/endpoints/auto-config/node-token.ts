import { createHash } from 'node:crypto';
import { formatUuid } from '@lictor/base';
import { type AclToken, LictorError } from '@lictor/protocol/internal';
import { createNodeToken } from '../../../acl/token-writer.ts';
import { hasFeature } from '../../../fsm/features.ts';
import { aclTokensTable } from '../../../state/tables/acl.ts';
import { rowKey } from '../../../state/tables/keys.ts';
import type { WriteContext } from '../../types.ts';

/**
 * Returns the secret of a local token that has the node's identity and nothing else. The accessor follows from the node's name, so that
 * repeated requests do not pile up tokens, as they do in Consul. A token that an operator has changed is passed over for the next accessor.
 * @throws LictorError
 */
export async function nodeTokenFor(node: string, context: WriteContext): Promise<string> {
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
