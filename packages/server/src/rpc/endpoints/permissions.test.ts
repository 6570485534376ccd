import { isTokenNotFound } from '@lictor/mesh/internal';
import { createCsr, generatePrivateKey, parseSpiffeId } from '@lictor/pki/internal';
import { LictorError, METHODS, NO_TOKEN, type RpcMethod, type Secret } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { CANARY } from '../../testing/canary-state.ts';
import { registration } from '../../testing/endpoints.ts';
import { createGuardedServer, type GuardedServer, MANAGER, UNKNOWN_TOKEN } from '../../testing/guarded-server.ts';
import { rulesWith, rulesWithout } from '../../testing/needed-rules.ts';
import { type Samples, samplesFor } from '../../testing/rpc-samples.ts';

const REFUSED = 'refused';
const NOT_FOUND = 'ACL not found';

async function start(): Promise<{ readonly server: GuardedServer; readonly samples: Samples }> {
  const server = await createGuardedServer();
  onTestFinished(() => server.stop());
  const id = parseSpiffeId(`spiffe://any.consul/agent/client/dc/dc1/id/${CANARY}`);
  const csr = createCsr({ id, key: await generatePrivateKey() });
  const ids = await server.populate();
  // The namespace puts the gateway into the graph of services.
  const Service = { Kind: 'mesh-gateway', ID: 'gateway', Service: 'gateway', Port: 1, Meta: { namespace: 'edge' } };
  const gateway = { Node: 'edge', Address: '127.0.0.1', Service };
  await server.port.call('Catalog.Register', registration(gateway), { token: MANAGER });
  const entry = { Kind: 'api-gateway', Name: 'front', Listeners: [{ Name: 'web', Port: 80, Protocol: 'http' }] };
  await server.port.call('ConfigEntry.Apply', { entry }, { token: MANAGER });
  return { server, samples: samplesFor(ids, csr) };
}

/** What the caller sees: the answer, or that it lacks a permission or a valid token. Any other error shows that the method let the caller in. */
async function outcome(server: GuardedServer, method: RpcMethod, request: unknown, token: Secret): Promise<string> {
  const isRefusal = (text: string): boolean => /lacks permission|^Permission denied$/.test(text);
  try {
    const { value } = await server.port.call(method, request as never, { token });
    const json = JSON.stringify(value ?? null, withoutSecrets);
    if (isRefusal(json)) return REFUSED;
    return method === 'Snapshot.Save' || METHODS[method].kind !== 'read' ? 'done' : json;
  } catch (error) {
    if (isTokenNotFound(error)) return NOT_FOUND;
    return isRefusal(LictorError.from(error).message) ? REFUSED : 'done';
  }
}

/** Secrets need acl:write on top of the permission for the read. */
function withoutSecrets(key: string, value: unknown): unknown {
  if (key === 'SecretID') return undefined;
  return typeof value === 'bigint' ? String(value) : value;
}

const methods = Object.keys(METHODS) as RpcMethod[];
const open = methods.filter((method) => METHODS[method].acl.kind === 'open');
const ownToken: readonly RpcMethod[] = ['ACL.TokenSelf', 'ACL.Logout', 'ACL.ResolveToken', 'ACL.Observe'];
const guarded = methods.filter((method) => !open.includes(method) && !ownToken.includes(method));

describe('the permissions of RPC methods (CVE-2020-7955, CVE-2021-38698, CVE-2022-3920)', () => {
  it.each(guarded)('%s needs exactly its permissions (etcd CVE-2026-33413)', async (method) => {
    const { server, samples } = await start();
    const { request, needs, or } = samples[method];
    const exact = await server.tokenWith(rulesWith(needs));
    const lacking = new Map([['a token', NO_TOKEN]]);
    for (const need of needs) lacking.set(need, await server.tokenWith(rulesWithout(or === undefined ? [need] : [need, or])));
    const complete = METHODS[method].kind === 'read' ? await outcome(server, method, request, MANAGER) : 'done';
    const before = server.store.appliedIndex;
    expect(await outcome(server, method, request, UNKNOWN_TOKEN)).toBe(NOT_FOUND);
    for (const [missing, token] of lacking) {
      expect(await outcome(server, method, request, token), `without ${missing}`).not.toBeOneOf([complete, NOT_FOUND]);
    }
    expect(server.store.appliedIndex).toBe(before);
    expect(await outcome(server, method, request, exact)).toBe(complete);
  });

  it.each(open)('%s answers every caller', async (method) => {
    const { server, samples } = await start();
    const { request } = samples[method];
    const tokens = [NO_TOKEN, UNKNOWN_TOKEN, await server.tokenWith('')];
    const complete = await outcome(server, method, request, MANAGER);
    expect(complete).not.toBeOneOf([REFUSED, NOT_FOUND]);
    for (const token of tokens) expect(await outcome(server, method, request, token)).toBe(complete);
  });

  it.each(ownToken)('%s needs a token that exists, and no permission', async (method) => {
    const { server, samples } = await start();
    const { request } = samples[method];
    expect(await outcome(server, method, request, UNKNOWN_TOKEN)).toBe(NOT_FOUND);
    expect(await outcome(server, method, request, await server.tokenWith(''))).not.toBeOneOf([REFUSED, NOT_FOUND]);
  });

  it('are those that the table of methods declares', async () => {
    const { samples } = await start();
    for (const method of methods) {
      const { request, needs } = samples[method];
      const { acl } = METHODS[method];
      if (acl.kind === 'filtered') expect([method, ...needs]).toEqual([method, ...acl.permissions]);
      if (acl.kind !== 'required') continue;
      const { resource, access } = acl.accessFor(request as never);
      expect([method, ...needs]).toEqual([method, `${resource}:${access}`]);
    }
  });
});

describe('a request in a wrong form', () => {
  it('is refused by every method before any rule or endpoint reads it', async () => {
    const { server, samples } = await start();
    for (const method of methods) {
      const { request } = samples[method];
      const wrong: unknown[] = [undefined, null, 7, 'x', []];
      for (const field of Object.keys(request)) wrong.push({ ...request, [field]: Symbol.for('of no type') });
      for (const each of wrong) {
        await expect(server.direct.call(method, each as never, { token: UNKNOWN_TOKEN }), method).rejects.toMatchObject({
          code: 'invalid-argument',
          message: `malformed request: ${method}`,
        });
      }
    }
  });
});
