import type { ApiGrants, LinkInput, NodeIdentity, ServiceIdentity } from '@lictor/sdk';
import { CommandFailure, type Invocation } from '../../../framework/command.ts';
import { listFlag } from '../../../framework/flags.ts';
import type { AclCall } from './command.ts';
import { resolveId } from './ids.ts';
import { loadTemplates, templateFlags } from './templates.ts';

export const grantFlags = {
  'policy-id': listFlag('Grant the policy with this ID or unique prefix of an ID. May be given more than once.'),
  'policy-name': listFlag('Grant the policy with this name. May be given more than once.'),
  'service-identity': listFlag(
    'Grant what this service and its sidecar need, in the given datacenters or in all. May be given more than once.',
    'name[:dc,...]',
  ),
  'node-identity': listFlag('Grant what the agent of this node needs. May be given more than once.', 'name:dc'),
};

export const roleLinkFlags = {
  'role-id': listFlag('Grant the role with this ID or unique prefix of an ID. May be given more than once.'),
  'role-name': listFlag('Grant the role with this name. May be given more than once.'),
};

/** Returns the policies and identities that the flags give a new token or role. */
export async function loadGrants(
  call: AclCall & Invocation<typeof grantFlags & typeof templateFlags>,
): Promise<Required<ApiGrants<LinkInput>>> {
  const { flags } = call;
  return {
    ServiceIdentities: addServiceIdentities(flags['service-identity']),
    NodeIdentities: addNodeIdentities(flags['node-identity']),
    TemplatedPolicies: await loadTemplates(call, flags['templated-policy'], flags['templated-policy-file']),
    Policies: await addLinks(call, 'policy', { names: flags['policy-name'], ids: flags['policy-id'] }),
  };
}

/**
 * Appends links to policies or roles. Only prefixes of IDs are resolved here, because the servers resolve names and drop repeated links.
 */
export async function addLinks(
  call: AclCall,
  kind: 'policy' | 'role',
  { names, ids }: { readonly names: readonly string[]; readonly ids: readonly string[] },
  current: readonly LinkInput[] = [],
): Promise<LinkInput[]> {
  const byId = await Promise.all(ids.map(async (id) => ({ ID: await resolveId(call, kind, id) })));
  return [...current, ...names.map((Name) => ({ Name })), ...byId];
}

/** Adds the values of -service-identity. An added identity replaces the current one of the same service. */
export function addServiceIdentities(texts: readonly string[], current: readonly ServiceIdentity[] = []): ServiceIdentity[] {
  const added = texts.map((text) => {
    const [ServiceName = '', datacenters, ...rest] = text.split(':');
    if (datacenters === '' || rest.length > 0)
      throw new CommandFailure(`Malformed -service-identity argument: ${JSON.stringify(text)}, expecting NAME or NAME:DC1,DC2`);
    return { ServiceName, Datacenters: datacenters?.split(',').map((name) => name.trim()) ?? [] };
  });
  return [...current.filter(({ ServiceName }) => !added.some((each) => each.ServiceName === ServiceName)), ...added];
}

export function addNodeIdentities(texts: readonly string[], current: readonly NodeIdentity[] = []): NodeIdentity[] {
  const added = texts.map((text) => {
    const [NodeName = '', Datacenter, ...rest] = text.split(':');
    if (!Datacenter || rest.length > 0)
      throw new CommandFailure(`Malformed -node-identity argument: ${JSON.stringify(text)}, expecting NAME:DC`);
    return { NodeName, Datacenter };
  });
  return [...current, ...added];
}
