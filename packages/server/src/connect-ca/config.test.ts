import { seededRandom } from '@lictor/base';
import { describe, expect, it } from 'vitest';
import { bootstrapCaConfig } from './config.ts';

describe('the first configuration of the CA', () => {
  it.each(['example.com', 7])('refuses the cluster id %j, which would become the trust domain', (id) => {
    const request = { Provider: '', Config: { cluster_id: id }, State: {}, ForceWithoutCrossSigning: false };
    expect(() => bootstrapCaConfig(request, seededRandom(1))).toThrow('not a valid UUID');
  });
});
