import { DEFAULT_ACCESS_LOG_FIELDS } from '@lictor/mesh/internal';
import type { NodeService } from '@lictor/protocol/internal';
import { namedConfig, type ProtoMessage } from '../proto/index.ts';
import type { ResourceSet } from './resource-set.ts';

type AccessLog = ProtoMessage<'envoy.config.accesslog.v3.AccessLog'>;

/** The log of the connections or requests that a filter carries. */
export function accessLogs(set: ResourceSet, name?: string): readonly AccessLog[] | undefined {
  return accessLogsOf(set.registration.Proxy.AccessLogs, name);
}

/** The loggers for a proxy's `AccessLogs`, which listeners and Envoy's admin interface both use. */
export function accessLogsOf(
  AccessLogs: NodeService['Proxy']['AccessLogs'],
  name = 'Consul Listener Filter Log',
): readonly AccessLog[] | undefined {
  if (AccessLogs?.Enabled !== true) return undefined;
  const { Type, Path, JSONFormat, TextFormat } = AccessLogs;
  const log_format = TextFormat
    ? { text_format_source: { inline_string: TextFormat.replace(/\n?$/, '\n') } }
    : { json_format: JSONFormat ? (JSON.parse(JSONFormat) as Record<string, unknown>) : DEFAULT_ACCESS_LOG_FIELDS };
  if (Type === 'file') return [namedConfig(name, 'envoy.extensions.access_loggers.file.v3.FileAccessLog', { path: Path, log_format })];
  return [
    namedConfig(name, `envoy.extensions.access_loggers.stream.v3.${Type === 'stderr' ? 'Stderr' : 'Stdout'}AccessLog`, { log_format }),
  ];
}

/** The log of the connections for which a listener has no filter chain. */
export function listenerLogs(set: ResourceSet): readonly AccessLog[] | undefined {
  if (set.registration.Proxy.AccessLogs?.DisableListenerLogs === true) return undefined;
  return accessLogs(set, 'Consul Listener Log')?.map((log) => ({ ...log, filter: { response_flag_filter: { flags: ['NR'] } } }));
}
