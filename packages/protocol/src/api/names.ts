// This file imports no schema, because every command loads it through the SDK.

/** There is one namespace and one partition, as in Consul's community edition. The name appears only in SPIFFE ids and some API answers. */
export const DEFAULT_NAMESPACE = 'default';

/** The wildcard name, which matches all services. */
export const WILDCARD = '*';
