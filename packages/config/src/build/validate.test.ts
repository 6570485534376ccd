import { describe, expect, it } from 'vitest';
import { loadTexts } from '../testing/environment.ts';

const warningsOf = (hcl: string): readonly string[] =>
  loadTexts({ '/a.hcl': `data_dir = "/d" primary_datacenter = "dc1" ${hcl}` }, { isDevMode: false }).warnings;

describe('an agent of a secondary datacenter', () => {
  it('says what is not shared, what follows from that, and the way across', () => {
    expect(warningsOf('datacenter = "dc2"')).toEqual([
      'primary_datacenter is "dc1". Shared with dc2: nothing, because ACLs are off. ' +
        "Not shared, unlike in Consul: the mesh's CA, intentions and, without config_entries.replicate on the servers, all other config entries. " +
        'So dc2 allows calls that dc1 denies, unless its own intentions or its default policy deny them too. ' +
        'To connect the services of both datacenters, use cluster peering (lictor peering generate-token).',
    ]);
  });

  it.each([
    ['acl { enabled = true }', 'ACL policies, roles and global tokens'],
    ['server = true acl { enabled = true }', 'ACL policies and roles, which are replicated, and global tokens, which are looked up in dc1'],
    ['server = true acl { enabled = true enable_token_replication = true }', 'ACL policies, roles and global tokens, which are replicated'],
  ])('says what is shared with %s', (hcl, shared) => {
    expect(warningsOf(`datacenter = "dc2" ${hcl}`)).toEqual([expect.stringContaining(`Shared with dc2: ${shared}. Not shared`)]);
  });

  it('says that intentions stay local when config entries are replicated', () => {
    expect(warningsOf('datacenter = "dc2" server = true config_entries { replicate = true }')).toEqual([
      expect.stringContaining("Shared with dc2: config entries. Not shared, unlike in Consul: the mesh's CA and intentions. So"),
    ]);
  });

  it('differs from one of the primary, which says nothing', () => {
    expect(warningsOf('datacenter = "DC1"')).toEqual([]);
  });
});

describe('disable_remote_exec = false', () => {
  it.each([
    ['', 1],
    ['acl { enabled = true }', 1],
    ['acl { enabled = true default_policy = "deny" }', 0],
  ])('with "%s" gives %i warnings that any client of the API can run commands', (hcl, count) => {
    expect(warningsOf(`disable_remote_exec = false ${hcl}`).filter((each) => each.includes('can run commands'))).toHaveLength(count);
  });
});
