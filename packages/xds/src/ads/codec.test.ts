import { LictorError } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeMessage, encodeMessage, RESOURCE_TYPES, type Resources, typeUrlOf } from '../proto/index.ts';
import { decodeAdsNode, decodeAdsRequest, encodeAdsResponse } from './codec.ts';
import { ResourceEncoder } from './encoder.ts';
import type { EncodedResources } from './types.ts';

const REQUEST = 'envoy.service.discovery.v3.DeltaDiscoveryRequest';
const type_url = typeUrlOf(RESOURCE_TYPES.clusters);

function encode(resources: Partial<Resources>, encoder = new ResourceEncoder(), before?: EncodedResources): EncodedResources {
  const steps = encoder.encode({ secrets: [], clusters: [], endpoints: [], listeners: [], routes: [], warnings: [], ...resources }, before);
  for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
}

describe('resources', () => {
  it('are encoded once for all proxies, with a version that depends only on their content', () => {
    const encoder = new ResourceEncoder();
    const cluster = (type: 'EDS' | 'STATIC', by = encoder) => encode({ clusters: [{ name: 'db', type }] }, by).clusters.get('db')!;
    expect(cluster('EDS')).toBe(cluster('EDS'));
    expect(cluster('EDS', new ResourceEncoder())).toMatchObject({ version: cluster('EDS').version, children: ['db'] });
    expect(cluster('STATIC').version).not.toBe(cluster('EDS').version);
  });

  it('get the same version with and without the last result', () => {
    const value = fc.anything({ key: fc.constantFrom('0', 'a'), values: [fc.constantFrom(1, null, undefined)], maxKeys: 2, maxDepth: 2 });
    const holding = (inner: unknown) => ({ clusters: [{ name: 'db', metadata: { filter_metadata: { any: { inner } } } }] });
    fc.assert(
      fc.property(value, value, (first, second) => {
        const encoder = new ResourceEncoder();
        expect(encode(holding(second), encoder, encode(holding(first), encoder))).toEqual(encode(holding(second)));
      }),
    );
  });

  it('know the clusters of their splits and mirrors', () => {
    const route = { weighted_clusters: { clusters: [{ name: 'a' }] }, request_mirror_policies: [{ cluster: 'b' }] };
    expect(encode({ routes: [{ name: 'r', virtual_hosts: [{ name: 'h', routes: [{ route }] }] }] }).routes.get('r')?.clusters).toEqual([
      'a',
      'b',
    ]);
  });

  it('form a response that the library can decode', () => {
    const resources = [...encode({ clusters: [{ name: 'db' }] }).clusters.values()];
    const bytes = encodeAdsResponse('delta', { kind: 'clusters', nonce: '1', resources, removed: ['old'] });
    expect(decodeMessage('envoy.service.discovery.v3.DeltaDiscoveryResponse', bytes)).toMatchObject({
      type_url,
      nonce: '1',
      removed_resources: ['old'],
      resources: [{ name: 'db', resource: { '@type': type_url, name: 'db' } }],
    });
  });
});

describe('requests', () => {
  it('lose a private key that a NACK quotes', () => {
    const message = 'bad: -----BEGIN EC PRIVATE KEY-----\\nMHcC\\n-----END EC PRIVATE KEY----- here';
    expect(decodeAdsRequest('delta', encodeMessage(REQUEST, { type_url, error_detail: { message } }))?.error).toBe('bad: <hidden> here');
  });

  it('are decoded or refused, however they are damaged', () => {
    const node = { id: 'web', metadata: { node_name: 'n', list: [1, { a: null }] } };
    const valid = encodeMessage(REQUEST, { type_url, node, initial_resource_versions: { db: '1' }, resource_names_subscribe: ['db'] });
    expect(decodeAdsNode('delta', valid)).toMatchObject({ proxyId: 'web', nodeName: 'n', isConfigured: true });
    const damage = fc.array(fc.tuple(fc.nat(valid.length - 1), fc.nat(255)), { maxLength: 4 });
    fc.assert(
      fc.property(
        damage,
        fc.constantFrom('delta', 'sotw'),
        fc.constantFrom(decodeAdsNode, decodeAdsRequest),
        (changes, variant, decode) => {
          try {
            decode(
              variant,
              changes.reduce((bytes, [at, byte]) => bytes.with(at, byte), valid),
            );
            return true;
          } catch (error) {
            return error instanceof LictorError && error.code === 'invalid-argument';
          }
        },
      ),
    );
  });
});
