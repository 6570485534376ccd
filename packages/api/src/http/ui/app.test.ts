import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RuntimeConfig } from '@lictor/config/internal';
import { createTestConfig } from '@lictor/config/internal/testing';
import { LICTOR_VERSION } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startTestApi, type TestApi } from '../../testing/http.ts';
import { sendRaw } from '../../testing/raw-http.ts';

async function start(ui: Partial<RuntimeConfig['ui']> = {}): Promise<TestApi> {
  const api = await startTestApi({}, { ui: { ...createTestConfig().ui, enabled: true, ...ui } });
  onTestFinished(() => api.close());
  return api;
}

describe('the built-in site', () => {
  it('has its page at every route, with the content path as its base', async () => {
    const api = await start({ contentPath: '/mesh/view/' });
    for (const route of ['', 'index.html', 'dc1/kv/a%2Fb/c.json/edit?x=1', `dc1/kv/${'k'.repeat(2000)}%25`]) {
      const response = await api.request(`/mesh/view/${route}`);
      expect(await response.text()).toContain('<base href="/mesh/view/"');
      expect([response.status, response.headers.get('cache-control')]).toEqual([200, 'no-cache']);
    }
    expect(await (await api.request('/ui/')).text()).toContain('Invalid URL path');
  });

  it('may run only its own files, and does not insist on HTTPS', async () => {
    const { headers } = await (await start()).request('/ui/dc1');
    expect(headers.get('content-security-policy')).toMatch(/^default-src 'none';script-src 'self';.*require-trusted-types-for 'script'/);
    expect(headers.get('content-security-policy')).not.toMatch(/unsafe|upgrade/);
    expect(headers.has('strict-transport-security')).toBe(false);
  });

  it('has assets that are compressed ahead and cached for good', async () => {
    const api = await start();
    const [script] = /assets\/[^"]+\.js/.exec(await (await api.request('/ui/')).text())!;
    const texts = new Set<string>();
    for (const encoding of ['br', 'gzip', 'identity']) {
      const response = await api.request(`/ui/${script}`, { headers: { 'Accept-Encoding': encoding } });
      expect(response.headers.get('content-encoding') ?? 'identity').toBe(encoding);
      expect(Object.fromEntries(response.headers)).toMatchObject({
        'cache-control': 'public, max-age=31536000, immutable',
        'content-type': expect.stringContaining('javascript'),
        vary: expect.stringMatching(/accept-encoding/i),
      });
      texts.add(await response.text());
    }
    expect(texts.size).toBe(1);
  });

  it('does not answer with its page for missing assets, unknown endpoints and writes', async () => {
    const api = await start();
    const answers = await Promise.all([api.request('/ui/assets/old.js'), api.request('/ui/api/x'), api.request('/ui/', { method: 'PUT' })]);
    expect(answers.map(({ status }) => status)).toEqual([404, 404, 404]);
  });

  it('has settings, unless the UI is off', async () => {
    const dashboardUrlTemplates = { service: 'https://grafana.example/{{Service.Name}}' };
    const settings = await (await start({ dashboardUrlTemplates })).request('/ui/api/settings');
    expect(await settings.json()).toEqual({
      Datacenter: 'dc1',
      ACLsEnabled: false,
      DashboardURLTemplates: dashboardUrlTemplates,
      Version: LICTOR_VERSION,
    });
    expect((await (await start({ enabled: false })).request('/ui/api/settings')).status).toBe(404);
  });

  it('may write to the API, unlike a page of another site', async () => {
    const api = await start();
    const write = async (site: string) => (await api.request('/v1/kv/a', { method: 'PUT', headers: { 'Sec-Fetch-Site': site } })).status;
    expect([await write('same-origin'), await write('cross-site')]).toEqual([200, 403]);
  });
});

describe('ui_config.dir', () => {
  it('is served once it exists, without dotfiles and what lies outside', async () => {
    const parent = mkdtempSync(join(tmpdir(), 'lictor-ui-'));
    onTestFinished(() => rmSync(parent, { recursive: true }));
    const dir = join(parent, 'site');
    const api = await start({ dir });
    const missing = await api.request('/ui/');
    expect([missing.status, await missing.text()]).toEqual([503, 'The directory ui_config.dir has no readable index.html']);

    mkdirSync(dir);
    const files = { 'index.html': 'page', 'app.js': 'script', '.env': 'SECRET', '../outside': 'SECRET' };
    for (const [name, content] of Object.entries(files)) writeFileSync(join(dir, name), content);
    const texts = await Promise.all(['', 'app.js', 'dc1/nodes'].map(async (path) => (await api.request(`/ui/${path}`)).text()));
    expect(texts).toEqual(['page', 'script', 'page']);
    for (const path of ['.env', '%2Eenv', '../outside', '..%2Foutside', '%2e%2e/outside', '..\\outside']) {
      expect(await sendRaw(api.port, `GET /ui/${path} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n`)).not.toContain('SECRET');
    }
  });
});
