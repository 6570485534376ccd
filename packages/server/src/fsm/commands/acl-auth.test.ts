import { aclToken } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { aclTokensTable } from '../../state/tables/acl.ts';
import { createEndpointHarness } from '../../testing/endpoints.ts';
import { ACL_AUTH_METHOD_DELETE } from './acl-auth.ts';
import { ACL_REPLICATE } from './acl.ts';

describe('deleting an auth method', () => {
  it("in a secondary datacenter keeps the global tokens of the primary's method with the same name", () => {
    const state = createEndpointHarness();
    state.apply(ACL_REPLICATE, { changes: [{ token: { ...aclToken.zero(), AccessorID: 'a', SecretID: 's', AuthMethod: 'ci' } }] });
    state.apply(ACL_AUTH_METHOD_DELETE, { name: 'ci', isPrimary: false });
    expect(state.reader().get(aclTokensTable, 'a')?.AuthMethod).toBe('ci');
  });
});
