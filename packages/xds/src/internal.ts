// The other packages of Lictor import these. They are no public API and may change in any release.
export {
  ADS_SERVICE,
  type AdsNode,
  type AdsRequest,
  AdsSession,
  type AdsVariant,
  decodeAdsNode,
  decodeAdsRequest,
  encodeAdsResponse,
  type EncodedResources,
  ResourceEncoder,
} from './ads/index.ts';
export { type PrometheusOptions, type SocketTarget, statsdServersOf } from './bootstrap/index.ts';
export { buildResourcesInSteps } from './build.ts';
export { ACCESS_LOG_SERVICE, CallCounter, decodeAccessLogs, type LoggedCall, type TrafficLog } from './observed-traffic/index.ts';
export { decodeUntrusted, describeProtoFile, loadProtoType, type MessagePair, protoPathOf } from './proto/index.ts';
export { accessLogsOf } from './resources/access-logs.ts';
export { explainRejection } from './resources/explain.ts';
export { checkExtensionFields } from './extensions/apply.ts';
export { translateSnapshot, type Translation, updateTranslation } from './translate.ts';
