import { describe, expect, it } from 'vitest';
import { loadTexts } from '../testing/environment.ts';

const load = (hcl: string) => loadTexts({ '/a.hcl': `ui_config { ${hcl} }` });

describe('ui_config', () => {
  it('is enabled by a directory, which need not exist', () => {
    expect(load('enabled = false dir = "/nowhere"').ui).toMatchObject({ enabled: true, dir: '/nowhere' });
  });

  it.each(['add_headers { name = "X-Key" value = "hush" }', 'add_headers = [{ name = "X-Key", value = "hush" }]'])(
    "has a metrics proxy for Prometheus's queries, with secret headers: %s",
    (headers) => {
      const { metricsProxy } = load(`metrics_proxy { base_url = "http://me:hush@prometheus.example" ${headers} }`).ui;
      expect(metricsProxy).toMatchObject({ pathAllowlist: ['/api/v1/query', '/api/v1/query_range'], headers: [{ name: 'x-key' }] });
      expect(metricsProxy?.headers[0]?.value.reveal()).toBe('hush');
      expect(JSON.stringify(metricsProxy)).not.toContain('hush');
    },
  );

  it.each([
    'metrics_proxy { base_url = "file:///hush" }',
    'metrics_proxy { base_url = "http://a.example" add_headers = ["hush"] }',
    'metrics_proxy { base_url = "http://a.example" add_headers { name = "a b" value = "hush" } }',
    'dashboard_url_templates { service = "javascript:hush" }',
  ])('ignores with a warning: %s', (hcl) => {
    const { ui, warnings } = load(hcl);
    expect([ui.metricsProxy, ui.dashboardUrlTemplates, warnings]).toEqual([null, {}, [expect.stringContaining('is ignored')]]);
    expect(warnings.join()).not.toContain('hush');
  });
});
