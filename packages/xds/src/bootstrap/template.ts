import { messageOf } from '@lictor/base';
import { executeTemplate, type Value } from '@lictor/mesh/go-template';
import type { Bootstrap, BootstrapOptions } from './options.ts';

/** Executes `envoy_bootstrap_json_tpl`. Its variables have Consul's names, and hold the parts of the bootstrap that it replaces. */
export function renderBootstrapTemplate(template: string, options: BootstrapOptions, standard: Bootstrap): unknown {
  const variables = new Map(Object.entries(templateVariables(options, standard)));
  let text: string;
  try {
    text = executeTemplate(template, new Map(), { text: '', field: (name) => variables.get(name) });
  } catch (cause) {
    throw new Error(`envoy_bootstrap_json_tpl: ${messageOf(cause)}`, { cause });
  }
  try {
    return JSON.parse(text);
  } catch {
    // The parser's message is dropped, because it quotes text that may hold the token.
    throw new Error('envoy_bootstrap_json_tpl does not produce valid JSON');
  }
}

function templateVariables(options: BootstrapOptions, standard: Bootstrap): Record<string, Value> {
  const { xdsAddress, adminAddress, prometheus } = options;
  const [agentCluster, ...clusters] = standard.static_resources?.clusters ?? [];
  const agent = { host: '', port: '', path: '', ...xdsAddress };
  return {
    ProxyID: escaped(options.proxyId),
    ProxyCluster: escaped(options.service),
    ProxySourceService: escaped(options.service),
    NodeName: escaped(options.nodeName),
    Datacenter: escaped(options.datacenter),
    Namespace: '',
    Partition: '',
    Token: escaped(options.token?.reveal()),
    LocalAgentClusterName: agentCluster?.name,
    AgentAddress: agent.host,
    AgentPort: String(agent.port),
    AgentSocket: escaped(agent.path),
    AgentTLS: options.xdsTls !== undefined,
    AgentCAPEM: escaped(options.xdsTls?.caPem),
    AdminBindAddress: adminAddress.host,
    AdminBindPort: String(adminAddress.port),
    AdminAccessLogPath: escaped(options.adminAccessLogPath || '/dev/null'),
    AdminAccessLogConfig: (options.adminAccessLogs ?? []).map((log) => JSON.stringify(log)),
    StaticClustersJSON: joined(clusters),
    StaticListenersJSON: joined(standard.static_resources?.listeners),
    StaticSecretsJSON: '',
    StatsSinksJSON: joined(standard.stats_sinks),
    StatsConfigJSON: JSON.stringify(standard.stats_config),
    StatsFlushInterval: standard.stats_flush_interval ?? '',
    TracingConfigJSON: standard.tracing === undefined ? '' : JSON.stringify(standard.tracing),
    PrometheusBackendPort: String(prometheus?.backendPort || ''),
    PrometheusScrapePath: escaped(prometheus?.scrapePath || '/metrics'),
    PrometheusCertFile: escaped(prometheus?.tls?.certFile),
    PrometheusKeyFile: escaped(prometheus?.tls?.keyFile),
  };
}

/** Escapes a text for a JSON string without the quotation marks, which templates write themselves. */
function escaped(text = ''): string {
  return JSON.stringify(text).slice(1, -1);
}

function joined(messages: readonly object[] = []): string {
  return messages.map((message) => JSON.stringify(message)).join(',\n');
}
