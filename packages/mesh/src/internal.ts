// The other packages of Lictor import these. They are no public API and may change in any release.
export { escapeFormat, type FormatPart, type FormatVariable, parseFormat } from './proxy-settings/format.ts';
export { hiddenShare, largestShare } from './acl/hidden.ts';
export { headerValuesOf, spellRoutePath } from './discovery-chain/match-route.ts';
export { parsePolicy } from './acl/parse-rules.ts';
export { isAclOutage } from './acl/outage.ts';
export { type ExposedPath, exposedPathsOf } from './proxy-settings/exposed-paths.ts';
