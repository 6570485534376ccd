import { aclImportRequest, ANONYMOUS_ACCESSOR_ID, GLOBAL_MANAGEMENT_POLICY_ID, schema } from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { aclCaller, MANAGEMENT_SECRET, TEST_ACL_CONFIG } from '../../../testing/acl.ts';
import { createTestServer, type TestServer } from '../../../testing/server.ts';

const ID = 'aaaaaaaa-1111-2222-3333-444444444444';
const TOKEN = { AccessorID: ID, SecretID: 'any text', CreateTime: '2020-01-01T00:00:00.123456789Z' };

let server: TestServer;
const importRow = (request: object) => aclCaller(server).call('ACL.Import', schema.decode(aclImportRequest, request));
const self = (secret: string) => aclCaller(server, secret).call('ACL.TokenSelf', {});

beforeEach(async () => {
  server = await createTestServer({ acl: TEST_ACL_CONFIG, connectEnabled: false });
});
afterEach(() => server.stop());

describe('importing ACL rows', () => {
  it('creates and replaces them under their IDs', async () => {
    for (const Name of ['first', 'second']) {
      await importRow({ Policy: { ID, Name } });
      await importRow({ Role: { ID, Name, Policies: [{ ID }] } });
      await importRow({ Token: { ...TOKEN, Description: Name, Roles: [{ ID }] } });
      expect(await self(TOKEN.SecretID)).toMatchObject({ ...TOKEN, Description: Name, Roles: [{ ID, Name }] });
    }
  });

  it('revokes the former secret of an accessor, but not for a hidden one', async () => {
    await importRow({ Token: TOKEN });
    await expect(importRow({ Token: { ...TOKEN, SecretID: '<hidden>' } })).rejects.toThrow('SecretID is reserved');
    expect((await self(TOKEN.SecretID)).AccessorID).toBe(ID);
    await importRow({ Token: { ...TOKEN, SecretID: 'another' } });
    expect((await self('another')).AccessorID).toBe(ID);
    await expect(self(TOKEN.SecretID)).rejects.toThrow('ACL not found');
  });

  it.each([
    ['exactly one', {}],
    ['exactly one', { Policy: { ID, Name: 'a' }, Token: TOKEN }],
    ['whose ID is a UUID', { Role: { Name: 'a' } }],
    ['Changing the Rules', { Policy: { ID: GLOBAL_MANAGEMENT_POLICY_ID, Name: 'global-management' } }],
    ['Failed to parse ACL rules', { Policy: { ID, Name: 'a', Rules: '{{' } }],
    ['No such ACL policy', { Token: { ...TOKEN, Policies: [{ ID }] } }],
    ['SecretID is already in use', { Token: { ...TOKEN, SecretID: MANAGEMENT_SECRET } }],
    ['are reserved', { Token: { ...TOKEN, AccessorID: ANONYMOUS_ACCESSOR_ID } }],
    ['No such auth method', { Token: { ...TOKEN, AuthMethod: 'nope' } }],
    ['cannot find auth method', { BindingRule: { ID, AuthMethod: 'nope' } }],
  ])('refuses with "%s"', async (text, request) => {
    await expect(importRow(request)).rejects.toThrow(text);
  });
});
