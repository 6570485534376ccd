import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { loadTexts } from '../testing/environment.ts';

const load = (text: string, isServer = true) =>
  loadTexts({ '/a.hcl': `data_dir = "/data"\nbind_addr = "127.0.0.1"\nserver = ${isServer}\n${text}` });
const FOLDER = 'local_storage { path = "/backup" }';

describe('snapshots', () => {
  it("are off by default, and beside the block of Consul's snapshot agent", () => {
    expect(load('').snapshots).toBeUndefined();
    expect(load(`snapshot_agent { ${FOLDER} }`).snapshots).toBeUndefined();
  });

  it('have the defaults of that agent', () => {
    expect(load(`snapshots { ${FOLDER} }`).snapshots).toEqual({
      intervalMs: 3_600_000,
      retain: 30,
      encryptTo: [],
      storage: { kind: 'folder', path: '/backup' },
    });
    expect(load('snapshots { aws_storage { s3_bucket = "b" } }').snapshots?.storage).toMatchObject({
      keyPrefix: 'consul-snapshot',
      keys: undefined,
    });
  });

  it('never print the secret key', () => {
    const config = load(
      'snapshots { aws_storage { s3_bucket = "b" s3_key_prefix = "/a//b/" access_key_id = "id" secret_access_key = "hush" } }',
    );
    expect(config.snapshots?.storage).toMatchObject({ keyPrefix: 'a/b', keys: { accessKeyId: 'id' } });
    expect(JSON.stringify(config) + inspect(config, { depth: null })).not.toContain('hush');
  });

  it('warn on a client agent', () => {
    expect(load(`snapshots { ${FOLDER} }`, false).warnings).toContain('snapshots has no effect on a client agent: only servers take them');
  });

  it.each([
    ['retain = 3', 'snapshots.retain needs a destination'],
    [`${FOLDER} aws_storage { s3_bucket = "b" }`, 'cannot be used together'],
    [`${FOLDER} interval = "0s"`, 'must be at least 1s'],
    [`${FOLDER} retain = -1`, 'cannot be negative'],
    [`${FOLDER} encrypt_to = ["age1${'q'.repeat(58)}"]`, 'must list valid age public keys'],
    ['aws_storage { s3_bucket = "s3://b" }', 'the name of the bucket alone'],
    ['aws_storage { s3_bucket = "b" s3_endpoint = "ftp://store" }', 'must be an HTTP or HTTPS address'],
    ['aws_storage { s3_bucket = "b" access_key_id = "id" }', 'needs secret_access_key'],
    ['aws_storage { s3_bucket = "b" secret_access_key = "hush" }', 'needs access_key_id'],
  ])('refuse %s, and name the line', (block, cause) => {
    expect(() => load(`snapshots { ${block} }`)).toThrow(
      expect.objectContaining({ message: expect.stringContaining(cause), file: '/a.hcl', line: 4 }),
    );
  });
});
