import { type CloudRequest, parseEndpoint } from '../../http.ts';
import type { Search } from '../search.ts';
import { urlBelow } from '../url.ts';

/** Makes a request to the metadata service of this instance. */
export function metadataRequest({ env, signal }: Search, ...path: readonly string[]): CloudRequest {
  const service = parseEndpoint(`http://${env['GCE_METADATA_HOST'] || 'metadata.google.internal'}`, 'GCE_METADATA_HOST');
  return { url: urlBelow(service, ['computeMetadata', 'v1', ...path]), headers: { 'metadata-flavor': 'Google' }, isDirect: true, signal };
}
