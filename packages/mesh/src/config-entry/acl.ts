import type { ConfigEntryKind } from '@lictor/protocol/internal';
import { type AclAccess, type AclResource, type Authorizer, unobserved } from '../acl/authorizer.ts';

/** One permission. Without `segment`, access to any name suffices. */
export interface AclRequirement {
  readonly resource: AclResource;
  readonly segment?: string;
  readonly access: AclAccess;
}

/** The permissions for reading and writing an entry. One requirement of a list suffices; an empty list allows every caller. */
export interface ConfigEntryAcl {
  readonly read: readonly AclRequirement[];
  readonly write: readonly AclRequirement[];
}

/** `Permissions` lets an operator rule count for `mesh`, unless a mesh rule says otherwise. */
const MESH_WRITE: readonly AclRequirement[] = [{ resource: 'mesh', segment: '', access: 'write' }];

/** The ACL requirements of each kind, as in Consul. */
export function configEntryAcl(kind: ConfigEntryKind, name: string): ConfigEntryAcl {
  switch (kind) {
    case 'service-defaults':
    case 'service-router':
    case 'service-splitter':
    case 'service-resolver':
      return { read: [need('service', name, 'read')], write: [need('service', name, 'write')] };
    case 'service-intentions':
      return { read: [need('intention', name, 'read')], write: [need('intention', name, 'write')] };
    case 'proxy-defaults':
    case 'mesh':
      return { read: [], write: MESH_WRITE };
    case 'ingress-gateway':
    case 'terminating-gateway':
    case 'api-gateway':
    case 'bound-api-gateway':
      return { read: [need('service', name, 'read')], write: MESH_WRITE };
    case 'jwt-provider':
      return {
        read: [need('mesh', '', 'read'), { resource: 'service', access: 'write' }],
        write: MESH_WRITE,
      };
    case 'exported-services':
    case 'http-route':
    case 'tcp-route':
    case 'inline-certificate':
    case 'file-system-certificate':
      return { read: [need('mesh', '', 'read')], write: MESH_WRITE };
    default:
      throw new TypeError(`no ACL rule for config entry kind ${String(kind satisfies never)}`);
  }
}

/** Whether `authorizer` satisfies at least one of the requirements. */
export function isAuthorised(authorizer: Authorizer, requirements: readonly AclRequirement[]): boolean {
  // Only the deciding requirement is recorded: the one that is satisfied, or else the first.
  const deciding = requirements.find((each) => satisfies(unobserved(authorizer), each)) ?? requirements[0];
  return deciding === undefined || satisfies(authorizer, deciding);
}

function satisfies(authorizer: Authorizer, { resource, segment, access }: AclRequirement): boolean {
  return segment === undefined ? authorizer.allowsAny(resource, access) : authorizer.allows(resource, segment, access);
}

function need(resource: AclResource, segment: string, access: AclAccess): AclRequirement {
  return { resource, segment, access };
}
