// The other packages of Lictor import these. They are no public API and may change in any release.
export { buildAccessRules, withAccessRulesOf } from './access-rules.ts';
export { ADS_SERVICE, type AdsNode, decodeAdsNode, decodeAdsRequest, encodeAdsResponse } from './ads/codec.ts';
export { ResourceEncoder } from './ads/encoder.ts';
export { AdsSession } from './ads/session.ts';
export type { AdsRequest, AdsVariant, EncodedResources, Rejection } from './ads/types.ts';
export { buildBootstrap } from './bootstrap/bootstrap.ts';
export type { BootstrapOptions, PrometheusOptions, SocketTarget } from './bootstrap/options.ts';
export { statsdServersOf } from './bootstrap/stats-sinks.ts';
export { buildResources, buildResourcesInSteps } from './build.ts';
export { checkExtensionFields } from './extensions/apply.ts';
export { CallCounter } from './observed-traffic/counter.ts';
export { ACCESS_LOG_SERVICE, decodeAccessLogs, LoggedCall } from './observed-traffic/entries.ts';
export type { TrafficLog } from './observed-traffic/loggers.ts';
export * from './proto/index.ts';
export { accessLogsOf } from './resources/access-logs.ts';
export { explainRejection } from './resources/explain.ts';
export { translateSnapshot, type Translation, updateTranslation } from './translate.ts';
