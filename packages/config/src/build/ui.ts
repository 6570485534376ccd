import { validateHeaderName, validateHeaderValue } from 'node:http';
import { decode, schema, Secret } from '@lictor/protocol/internal';
import type { MetricsProxyConfig } from '../built-config.ts';
import type { RuntimeConfig } from '../runtime-config.ts';
import type { RawReader } from '../source/index.ts';

const { list, object, string } = schema;
const metricsProxy = object({
  base_url: string(),
  path_allowlist: list(string()),
  add_headers: list(object({ name: string(), value: string() })),
});
const PROMETHEUS_QUERIES = ['/api/v1/query', '/api/v1/query_range'];

/**
 * Builds the settings of the web UI. An invalid dashboard or metrics proxy is dropped with a warning, because the first release started with
 * any.
 */
export function buildUi(raw: RawReader): Pick<RuntimeConfig, 'ui' | 'warnings'> {
  const warnings: string[] = [];
  const dir = raw.string('ui_config.dir');
  const ui = {
    enabled: raw.boolean('ui_config.enabled') || dir !== '',
    contentPath: contentPath(raw.string('ui_config.content_path')),
    dir,
    dashboardUrlTemplates: buildDashboards(raw.stringMap('ui_config.dashboard_url_templates'), warnings),
    metricsProxy: buildMetricsProxy(raw.map('ui_config.metrics_proxy'), warnings),
  };
  return { ui, warnings };
}

function contentPath(written: string): string {
  const trimmed = written.replace(/^\/+/, '').replace(/\/+$/, '');
  return trimmed === '' ? '/ui/' : `/${trimmed}/`;
}

function buildDashboards(written: Readonly<Record<string, string>>, warnings: string[]): Record<string, string> {
  const templates: Record<string, string> = {};
  for (const [name, template] of Object.entries(written)) {
    if (/^https?:\/\//i.test(template)) templates[name] = template;
    else warnings.push(`ui_config.dashboard_url_templates.${name} is ignored: it must be an http or https URL`);
  }
  return templates;
}

/** Reads `ui_config.metrics_proxy`. Its warnings quote no values, because the URL and the headers may contain credentials. */
function buildMetricsProxy(written: Readonly<Record<string, unknown>>, warnings: string[]): MetricsProxyConfig | null {
  const ignore = (reason: string): null => {
    warnings.push(`ui_config.metrics_proxy is ignored: ${reason}`);
    return null;
  };
  let proxy: schema.Infer<typeof metricsProxy>;
  try {
    // In HCL a single block is no list.
    proxy = decode(metricsProxy, { ...written, add_headers: [written['add_headers'] ?? []].flat() });
    for (const { name, value } of proxy.add_headers) {
      validateHeaderName(name);
      validateHeaderValue(name, value);
    }
  } catch {
    return ignore('it takes base_url, a list path_allowlist, and a list add_headers of valid names and values');
  }
  if (proxy.base_url === '') return null;
  if (!/^https?:$/.test(URL.parse(proxy.base_url)?.protocol ?? '')) return ignore('base_url must be an http or https URL');
  return {
    baseUrl: new Secret(proxy.base_url),
    pathAllowlist: proxy.path_allowlist.length === 0 ? PROMETHEUS_QUERIES : proxy.path_allowlist,
    headers: proxy.add_headers.map(({ name, value }) => ({ name: name.toLowerCase(), value: new Secret(value) })),
  };
}
