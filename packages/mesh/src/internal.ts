// The other packages of Lictor import these. They are no public API and may change in any release.
export { escapeFormat, type FormatPart, type FormatVariable, parseFormat } from './proxy-settings/format.ts';
export { hiddenShare, largestShare } from './acl/hidden.ts';
export { headerValuesOf, spellRoutePath } from './discovery-chain/match-route.ts';
export { parsePolicy } from './acl/parse-rules.ts';
export { isAclOutage } from './acl/outage.ts';
export { type ExposedPath, exposedPathsOf } from './proxy-settings/exposed-paths.ts';
export { translateCheckedInstances, translateInstances, translateNodes, translateNodeServices } from './addresses/translate-results.ts';
export { type Addresses, nodeAddresses, serviceAddresses, servicePort } from './addresses/translate.ts';
export { catalogProxyOf, representedBy } from './catalog-proxy.ts';
export { emptyCheckRow, LIVENESS_CHECK_ID, NODE_MAINTENANCE_ID, serviceMaintenanceId } from './check-rows.ts';
export { indexOfEvents } from './event-index.ts';
