// The other packages of Lictor import these. They are no public API and may change in any release.
export { isLocalXdsAddress } from './settings.ts';
