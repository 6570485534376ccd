import { describe, expect, it } from 'vitest';
import type { RuntimeConfig } from '../runtime-config.ts';
import { loadTexts } from '../testing/environment.ts';
import type { FetchedLayer } from './fetched.ts';

function load(options: FetchedLayer['options'], hcl = '', flags: Readonly<Record<string, string[]>> = {}): RuntimeConfig {
  const fetched = { name: 'fetched', options, caFile: '/fetched.pem' };
  return loadTexts({ '/a.hcl': `data_dir = "/d" ${hcl}` }, { isDevMode: false, fetched, flags: new Map(Object.entries(flags)) });
}

describe('fetched settings', () => {
  it('replace defaults, and are replaced by files and flags', () => {
    const [fetchedKey = '', ownKey = ''] = [1, 2].map((fill) => Buffer.alloc(32, fill).toString('base64'));
    const options = { encrypt: fetchedKey, acl: { enabled: true, tokens: { agent: 'fetched', dns: 'fetched' } } };
    const { aclEnabled, tokens, gossip } = load(options, 'acl { tokens { dns = "own" } }', { encrypt: [ownKey] });
    expect([aclEnabled, tokens.agent.reveal(), tokens.dns.reveal(), gossip.encryptKey.reveal()]).toEqual([true, 'fetched', 'own', ownKey]);
  });

  it("add to the user's lists", () => {
    expect(load({ retry_join: ['a'] }, 'retry_join = ["b"]').gossip.lan.join.addresses).toEqual(['a', 'b']);
  });

  it.each([
    ['', { caFile: '/fetched.pem', caPath: '', verifyOutgoing: false }],
    ['tls { defaults { verify_server_hostname = true } }', { caFile: '/fetched.pem', verifyServerHostname: true }],
    ['verify_outgoing = true ca_file = "/own.pem"', { caFile: '/own.pem', verifyOutgoing: true }],
    ['tls { defaults { ca_path = "/own" } }', { caFile: '', caPath: '/own' }],
    ['tls { internal_rpc { ca_path = "/own" } }', { caFile: '', caPath: '/own' }],
  ])("yield to the user's TLS settings in any stanza: %s", (hcl, expected) => {
    expect(load({ tls: { internal_rpc: { verify_outgoing: false, verify_server_hostname: false } } }, hcl).internalRpcTls).toMatchObject(
      expected,
    );
  });

  it.each([
    ['enable_script_checks', { enable_script_checks: true }],
    ['watches', { watches: [{ type: 'nodes', args: ['true'] }] }],
    ['tls.internal_rpc.ca_file', { tls: { internal_rpc: { ca_file: '/other.pem' } } }],
  ])('cannot set %s', (key, options) => {
    expect(() => load(options)).toThrow(`only the agent's own files and flags can set ${key}`);
  });

  it('are named as the place of an invalid value', () => {
    expect(() => load({ encrypt: 'short' })).toThrow(expect.objectContaining({ file: 'fetched', key: 'encrypt' }));
  });
});
