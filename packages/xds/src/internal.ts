// The other packages of Lictor import these. They are no public API and may change in any release.
export * from './ads/index.ts';
export { type BootstrapOptions, buildBootstrap, type PrometheusOptions, type SocketTarget, statsdServersOf } from './bootstrap/index.ts';
export { buildResources, buildResourcesInSteps } from './build.ts';
export { checkExtensionFields } from './extensions/apply.ts';
export { ACCESS_LOG_SERVICE, CallCounter, decodeAccessLogs, type LoggedCall, type TrafficLog } from './observed-traffic/index.ts';
export * from './proto/index.ts';
export { accessLogsOf } from './resources/access-logs.ts';
export { explainRejection } from './resources/explain.ts';
export { translateSnapshot, type Translation, updateTranslation } from './translate.ts';
