// The other packages of Lictor import these. They are no public API and may change in any release.
export { HTTP2_ONLY_CALLER } from './outbound/mixed-pool.ts';
