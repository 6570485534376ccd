import { describe, expect, it } from 'vitest';
import { loadTexts } from '../testing/environment.ts';

const load = (plugins: string) => loadTexts({ '/a.hcl': `connect {\n  ca_provider = "acme"\n  ca_plugins = [\n${plugins}\n] }` });

describe('connect.ca_plugins', () => {
  it('names commands and modules, which ca_provider can select', () => {
    const { connect } = load('{ name = "acme", args = ["ca", "-x"], timeout = "5s", secret_keys = [] }, { name = "b", module = "/b.mjs" }');
    expect(connect.caPlugins).toEqual([
      { name: 'acme', code: { args: ['ca', '-x'] }, timeoutMs: 5000, secretKeys: [] },
      { name: 'b', code: { module: '/b.mjs' } },
    ]);
  });

  it.each([
    ['{ args = ["ca"] }', 'a plug-in needs a name'],
    ['{ name = "acme" }', 'a plug-in needs either module or args'],
    ['{ name = "acme", args = ["ca"], module = "/b.mjs" }', 'a plug-in needs either module or args'],
    ['{ name = "acme", module = "b.mjs" }', 'must be an absolute path'],
    ['{ name = "acme", args = ["ca"], timeout = "0s" }', 'must be longer than 0s'],
    ['{ name = "acme", args = ["ca"], timeout = 5 }', 'expected a duration'],
    ['{ name = "acme", command = "ca" }', 'invalid config key'],
    ['{ name = "vault", args = ["ca"] }', 'there is already a CA provider named "vault"'],
    ['{ name = "acme", args = ["a"] }, { name = "acme", args = ["b"] }', 'there is already a CA provider named "acme"'],
  ])('refuses %s with its file and line', (plugins, message) => {
    expect(() => load(plugins)).toThrow(expect.objectContaining({ detail: expect.stringMatching(new RegExp(`^/a\\.hcl:4:.*${message}`)) }));
  });
});
