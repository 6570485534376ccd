export { ADS_SERVICE, type AdsNode, decodeAdsNode, decodeAdsRequest, encodeAdsResponse } from './codec.ts';
export { ResourceEncoder } from './encoder.ts';
export { AdsSession } from './session.ts';
export type { AdsRequest, AdsVariant, EncodedResources, Rejection } from './types.ts';
