// The other packages of Lictor import these. They are no public API and may change in any release.
export { MACHINE_TRUST, machineCas, type OutgoingTlsOptions, tlsOptionsForUrl, Trust } from './tls/trust.ts';
export { type JwtKey, readKeySet } from './keys/key-set.ts';
