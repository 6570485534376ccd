import type { AclAccess, AclResource } from '../api/index.ts';
import { LictorError } from '../errors.ts';

/** `service:read`, as messages and documentation name it. */
export type Permission = `${AclResource}:${AclAccess}`;

/** Access to one object, or to all whose names begin with `segment`. */
export interface RequiredAccess {
  readonly resource: AclResource;
  readonly access: AclAccess;
  /** The name of the object; empty for resources without names. */
  readonly segment: string;
  readonly isPrefix?: boolean;
}

/** Who may call a method. */
export type AclRule<Request> =
  /** Every caller, also one whose token does not exist. */
  | { readonly kind: 'open' }
  /** Callers with access to the object that the request names. The access is checked before the endpoint runs. */
  | { readonly kind: 'required'; readonly accessFor: (request: Request) => RequiredAccess }
  /** Every caller; rows for which it lacks one of the permissions are left out of the answer. */
  | { readonly kind: 'filtered'; readonly permissions: readonly Permission[] }
  /** The endpoint decides, because `rule` needs the state or a name that the request contains in another form. */
  | { readonly kind: 'checked'; readonly rule: string };

export const open: AclRule<unknown> = { kind: 'open' };

export function required<Request>(accessFor: (request: Request) => RequiredAccess): AclRule<Request> {
  return { kind: 'required', accessFor };
}

export function filtered(...permissions: readonly Permission[]): AclRule<unknown> {
  return { kind: 'filtered', permissions };
}

export function checked(rule: string): AclRule<unknown> {
  return { kind: 'checked', rule };
}

export function accessTo(resource: AclResource, access: AclAccess, segment = ''): RequiredAccess {
  return { resource, access, segment };
}

export function accessBelow(resource: AclResource, access: AclAccess, prefix: string): RequiredAccess {
  return { resource, access, segment: prefix, isPrefix: true };
}

/** Returns the name that a rule is about, and refuses a request without one. @throws LictorError `rejected` with the message `refusal` */
export function named(name: string, refusal: string): string {
  if (name === '') throw new LictorError('rejected', refusal);
  return name;
}

export const aclWrite = required(() => accessTo('acl', 'write'));
export const operatorRead = required(() => accessTo('operator', 'read'));
export const operatorWrite = required(() => accessTo('operator', 'write'));
export const readableInstances = filtered('node:read', 'service:read');
