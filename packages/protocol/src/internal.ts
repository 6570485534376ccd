// The other packages of Lictor import these. They are no public API and may change in any release.
export { RepeatedValues } from './encoding/hcl/document.ts';
export { parseTolerantInput } from './encoding/input-text.ts';
export { applyChange, changeBetween } from './api/proxy-snapshot-change.ts';
