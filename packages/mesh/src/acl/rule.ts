import { ACL_ACCESSES, type AclAccess, type AclResource, foldName } from '@lictor/protocol/internal';

/** What a rule grants. Among rules for the same name, a later level of this list beats an earlier one. */
export const ACL_LEVELS = [...ACL_ACCESSES, 'deny'] as const;
export type AclLevel = (typeof ACL_LEVELS)[number];

/** One rule of a policy. Intentions have no rules of their own: their level is a field of the service rule. */
export interface PolicyRule {
  readonly resource: Exclude<AclResource, 'intention'>;
  /** Empty for resources without names. */
  readonly name: string;
  readonly isPrefix: boolean;
  readonly level: AclLevel;
  readonly intentions?: AclLevel;
}

const WITHOUT_NAMES: ReadonlySet<AclResource> = new Set(['acl', 'keyring', 'mesh', 'operator', 'peering']);

export function hasNames(resource: AclResource): boolean {
  return !WITHOUT_NAMES.has(resource);
}

/**
 * The form in which rules compare a name. The catalog ignores the case of services, nodes and queries, so their rules do, too: otherwise `WEB`
 * would get around a rule that denies `web`.
 */
export function comparableName(resource: AclResource, name: string): string {
  return resource === 'key' || resource === 'event' ? name : foldName(name);
}

export function grants(level: AclLevel, access: AclAccess): boolean {
  return level === 'write' || level === access || (level === 'list' && access === 'read');
}

export function beats(level: AclLevel, other: AclLevel): boolean {
  return ACL_LEVELS.indexOf(level) > ACL_LEVELS.indexOf(other);
}

/** The rule as one line of HCL. */
export function formatRule({ resource, name, isPrefix, level, intentions }: PolicyRule): string {
  if (!hasNames(resource)) return `${resource} = "${level}"`;
  const more = intentions === undefined ? '' : ` intentions = "${intentions}"`;
  return `${resource}${isPrefix ? '_prefix' : ''} ${quote(name)} { policy = "${level}"${more} }`;
}

/**
 * Quotes a name for HCL. Control characters are escaped, and so is the dollar sign of `${`, after which HCL would read quotation marks and
 * escapes differently.
 */
function quote(name: string): string {
  return JSON.stringify(name).replace(/\$(?=\{)|\p{Cc}/gu, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
