// A release has exported these names, so they go on working. New code does not use them.
export {
  /** @deprecated Only Lictor's own packages need this. */
  ADS_SERVICE,
  /** @deprecated Only Lictor's own packages need this. */
  type AdsNode,
  /** @deprecated Only Lictor's own packages need this. */
  type AdsRequest,
  /** @deprecated Only Lictor's own packages need this. */
  AdsSession,
  /** @deprecated Only Lictor's own packages need this. */
  type AdsVariant,
  /** @deprecated Only Lictor's own packages need this. */
  decodeAdsNode,
  /** @deprecated Only Lictor's own packages need this. */
  decodeAdsRequest,
  /** @deprecated Only Lictor's own packages need this. */
  encodeAdsResponse,
  /** @deprecated Only Lictor's own packages need this. */
  type EncodedResources,
  /** @deprecated Only Lictor's own packages need this. */
  type Rejection,
  /** @deprecated Only Lictor's own packages need this. */
  ResourceEncoder,
  /** @deprecated Only Lictor's own packages need this. */
  statsdServersOf,
  /** @deprecated Use `buildResources`. */
  buildResourcesInSteps,
  /** @deprecated Only Lictor's own packages need this. */
  checkExtensionFields,
  /** @deprecated Only Lictor's own packages need this. */
  ACCESS_LOG_SERVICE,
  /** @deprecated Only Lictor's own packages need this. */
  CallCounter,
  /** @deprecated Only Lictor's own packages need this. */
  decodeAccessLogs,
  /** @deprecated Only Lictor's own packages need this. */
  type LoggedCall,
  /** @deprecated Only Lictor's own packages need this. */
  type TrafficLog,
  /** @deprecated Use `decodeMessage`, with a limit of your own on the size of untrusted input. */
  decodeUntrusted,
  /** @deprecated Only Lictor's own packages need this. */
  describeProtoFile,
  /** @deprecated Only Lictor's own packages need this. */
  loadProtoType,
  /** @deprecated Only Lictor's own packages need this. */
  type MessagePair,
  /** @deprecated Only Lictor's own packages need this. */
  protoPathOf,
  /** @deprecated Only Lictor's own packages need this. */
  accessLogsOf,
  /** @deprecated Only Lictor's own packages need this. */
  explainRejection,
} from './internal.ts';
