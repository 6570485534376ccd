import { enterpriseOption, ignoredBecause, oldName, option } from './types.ts';

const hasOwnCharts = ignoredBecause('the web UI draws its charts from the traffic that proxies report');
const sharesQueries = ignoredBecause('servers share identical blocking queries instead');

/** The HTTP API, DNS, the web UI, telemetry and xDS. */
export const listenerOptions = [
  option('http_config.block_endpoints', 'strings', 'Block paths with these prefixes by returning status 403.'),
  option('http_config.response_headers', 'stringMap', 'Add these headers to every HTTP response.'),
  option('http_config.allow_write_http_from', 'strings', 'Accept writes only from these networks, in CIDR notation. Default: all.', {
    flag: 'allow-write-http-from',
  }),
  option('http_config.use_cache', 'bool', 'Allow the query parameter `cached`.', { default: true }),
  option('http_config.max_header_bytes', 'int', 'Allow request headers of at most this many bytes; 0 means the default.', { default: 0 }),
  option('disable_http_unprintable_char_filter', 'bool', 'Accept unprintable characters in URLs.', {
    default: false,
    field: 'http.allowsUnprintablePaths',
  }),
  option('domain', 'string', 'Answer DNS queries for names in this domain.', { flag: 'domain', default: 'consul.' }),
  option('alt_domain', 'string', 'Answer DNS queries for names in this second domain as well.', { flag: 'alt-domain', default: '' }),
  option('recursors', 'strings', 'Forward DNS queries for other domains to these servers.', { flag: 'recursor', reloads: ['dns'] }),
  option('dns_config.allow_stale', 'bool', 'Let any server answer DNS queries, not only the leader.', { default: true, reloads: ['dns'] }),
  option('dns_config.max_stale', 'duration', 'Set the maximum age of an answer from a server that is not the leader.', {
    default: '87600h',
    reloads: ['dns'],
  }),
  option('dns_config.node_ttl', 'duration', 'Set the TTL of DNS answers for nodes.', { default: '0s', reloads: ['dns'] }),
  option('dns_config.service_ttl', 'stringMap', 'Set the TTL of DNS answers for services, by name, `prefix*` or `*`.', {
    reloads: ['dns'],
  }),
  option('dns_config.enable_truncate', 'bool', 'Set the TC flag on truncated UDP answers.', { default: false, reloads: ['dns'] }),
  option('dns_config.only_passing', 'bool', 'Omit instances with a check in the warning state.', { default: false, reloads: ['dns'] }),
  option('dns_config.recursor_strategy', 'string', 'Set the order in which recursors are asked: `sequential` or `random`.', {
    default: 'sequential',
    reloads: ['dns'],
  }),
  option('dns_config.recursor_timeout', 'duration', 'Wait this long for the answer of a recursor.', { default: '2s', reloads: ['dns'] }),
  option('dns_config.disable_compression', 'bool', 'Do not compress names in DNS answers.', { default: false, reloads: ['dns'] }),
  option('dns_config.udp_answer_limit', 'int', 'Return at most this many records in a UDP answer.', { default: 3, reloads: ['dns'] }),
  option('dns_config.a_record_limit', 'int', 'Return at most this many address records in an answer; 0 means no limit.', {
    default: 0,
    reloads: ['dns'],
  }),
  option('dns_config.enable_additional_node_meta_txt', 'bool', 'Add TXT records with the metadata of nodes to DNS answers.', {
    default: true,
    reloads: ['dns'],
  }),
  option('dns_config.soa.refresh', 'int', 'Set the refresh time of SOA records, in seconds.', { default: 3600, reloads: ['dns'] }),
  option('dns_config.soa.retry', 'int', 'Set the retry time of SOA records, in seconds.', { default: 600, reloads: ['dns'] }),
  option('dns_config.soa.expire', 'int', 'Set the expiry time of SOA records, in seconds.', { default: 86400, reloads: ['dns'] }),
  option('dns_config.soa.min_ttl', 'int', 'Set the minimum TTL of SOA records, in seconds.', { default: 0, reloads: ['dns'] }),
  option('dns_config.use_cache', 'bool', "Answer DNS queries from the agent's cache.", { default: false, reloads: ['dns'] }),
  option('dns_config.cache_max_age', 'duration', 'Set the maximum age of an answer from the cache.', { default: '0s', reloads: ['dns'] }),
  enterpriseOption('dns_config.prefer_namespace', 'bool'),
  option('ui_config.enabled', 'bool', 'Serve the web UI.', { flag: 'ui', default: false, dev: true }),
  option('ui_config.dir', 'string', 'Serve the web UI from this directory.', { flag: 'ui-dir' }),
  option('ui_config.content_path', 'string', 'Serve the web UI under this path.', { flag: 'ui-content-path', default: '/ui/' }),
  option('ui_config.metrics_provider', 'string', 'Set the provider of the metrics in the web UI.', hasOwnCharts),
  option('ui_config.metrics_provider_files', 'strings', 'Load these scripts for the metrics provider.', hasOwnCharts),
  option('ui_config.metrics_provider_options_json', 'string', 'Set the options of the metrics provider, as JSON.', hasOwnCharts),
  option('ui_config.metrics_proxy', 'map', 'Configure the proxy for metrics queries of the web UI.', {
    reloads: ['ui.metricsProxy'],
    secretFields: ['base_url', 'add_headers.value'],
  }),
  option('ui_config.dashboard_url_templates', 'stringMap', 'Link the web UI to these dashboards.', {
    reloads: ['ui.dashboardUrlTemplates'],
  }),
  oldName('ui', 'bool', 'ui_config.enabled'),
  oldName('ui_dir', 'string', 'ui_config.dir'),
  oldName('ui_content_path', 'string', 'ui_config.content_path'),
  option('telemetry.metrics_prefix', 'string', 'Begin the names of all metrics with this prefix.', { default: 'consul' }),
  option('telemetry.prefix_filter', 'strings', 'Keep (`+a.b`) or drop (`-a.b`) metrics whose names begin with these prefixes.', {
    reloads: ['telemetry.prefixFilter'],
  }),
  option('telemetry.filter_default', 'bool', 'Keep metrics that no filter matches.', {
    default: true,
    reloads: ['telemetry.filterDefault'],
  }),
  option(
    'telemetry.prometheus_retention_time',
    'duration',
    'Serve metrics for Prometheus, and drop the series of peers that have not changed for this long; 0 disables Prometheus.',
    {
      default: '0s',
    },
  ),
  option('telemetry.disable_hostname', 'bool', 'Omit the host name from the names of gauges.', { default: false }),
  option('telemetry.statsd_address', 'string', 'Send metrics to statsd at this host:port.', { default: '' }),
  option('telemetry.statsite_address', 'string', 'Send metrics to statsite at this host:port.', { default: '' }),
  option('telemetry.dogstatsd_addr', 'string', 'Send metrics to DogStatsD at this host:port or `unix://PATH`.', { default: '' }),
  option('telemetry.dogstatsd_tags', 'strings', 'Add these tags to DogStatsD metrics.'),
  option(
    'telemetry.otlp_endpoint',
    'string',
    'Send metrics to the OpenTelemetry collector at this URL, by OTLP over HTTP. Turning this on or off needs a restart.',
    {
      isSecret: true,
      default: '',
    },
  ),
  option('telemetry.otlp_headers', 'stringMap', 'Add these headers to requests to the collector.', { secretFields: ['*'] }),
  option('telemetry.otlp_interval', 'duration', 'Wait this long between exports to the collector, at least 1s.', { default: '1m' }),
  option('telemetry.enable_host_metrics', 'bool', "Report the host's CPU, memory and uptime, and disk usage for data_dir.", {
    default: false,
    field: 'telemetry.hasHostMetrics',
  }),
  option('telemetry.retry_failed_connection', 'bool', 'Start the agent even if a metrics sink cannot be reached.', {
    default: true,
    ...ignoredBecause('the agent always starts, and keeps trying to reach its sinks'),
  }),
  option('telemetry.disable_per_tenancy_usage_metrics', 'bool', 'Report no usage metrics for each namespace and partition.', {
    default: false,
    ...ignoredBecause('there are no namespaces or partitions to report on'),
  }),
  ...(
    [
      'api_app',
      'api_token',
      'api_url',
      'broker_id',
      'broker_select_tag',
      'check_display_name',
      'check_force_metric_activation',
      'check_id',
      'check_instance_id',
      'check_search_tag',
      'check_tags',
      'submission_interval',
      'submission_url',
    ] as const
  ).map((name) =>
    option(`telemetry.circonus_${name}`, 'string', 'Configure the Circonus sink for metrics.', {
      isSecret: name === 'api_token',
      ...ignoredBecause('Circonus is not supported'),
    }),
  ),
  option('xds.update_max_per_second', 'float', 'Build at most this many proxy configurations per second; 0 means no limit.', {
    default: 0,
    reloads: ['xdsUpdatesPerSecond'],
  }),
  option('rpc.enable_streaming', 'bool', 'Enable the streaming backend on servers.', sharesQueries),
  option('use_streaming_backend', 'bool', 'Use the streaming backend on clients.', sharesQueries),
  option(
    'http_config.allowed_hosts',
    'strings',
    'Serve plain HTTP only under IP addresses and these host names, such as `localhost` or `*.example.com`. Default: under all names.',
    { field: 'http.allowedHosts' },
  ),
] as const;
