import { createTestCa, TEST_CLUSTER_ID } from '@lictor/pki/testing';
import { describe, expect, it } from 'vitest';
import { withSigningCert } from './chain.ts';
import { createCaRoot } from './roots.ts';

describe("a root from Consul's snapshot", () => {
  it('loses the intermediates of earlier leaders, although the last one goes on signing', async () => {
    const [root, earlier, signing] = await Promise.all([createTestCa(), createTestCa(), createTestCa()]);
    const imported = { ...createCaRoot(root.rootPem, 'vault', TEST_CLUSTER_ID), IntermediateCerts: [earlier.rootPem, signing.rootPem] };
    const trimmed = withSigningCert(imported, signing.rootPem);
    expect(trimmed.IntermediateCerts).toEqual([signing.rootPem]);
    expect(withSigningCert(trimmed, signing.rootPem)).toBe(trimmed);
  });
});
