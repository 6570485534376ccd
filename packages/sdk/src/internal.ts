// The other packages of Lictor import these. They are no public API and may change in any release.
export { tokenRefusalOf } from './errors.ts';
