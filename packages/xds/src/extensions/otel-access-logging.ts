import type { ExtensionArguments } from '@lictor/mesh/internal';
import { HTTP_MANAGER, type HttpManager, namedConfig, type ProtoMessage, type Resources, typeUrlOf } from '../proto/index.ts';
import { maybeDuration } from '../resources/resource-set.ts';
import type { ExtensionContext } from './context.ts';
import { editChains } from './filters.ts';
import { addGrpcTarget, targetRetries } from './targets.ts';

const LOGGER = 'envoy.extensions.access_loggers.open_telemetry.v3.OpenTelemetryAccessLogConfig';
const LOGGING_FILTERS = new Set([typeUrlOf(HTTP_MANAGER), typeUrlOf('envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy')]);

/** Sends a record of each request or TCP connection to an OpenTelemetry collector. */
export function applyOtelAccessLogging(
  context: ExtensionContext,
  { ListenerType, Config }: ExtensionArguments<'builtin/otel-access-logging'>,
): Partial<Resources> {
  const direction = ListenerType || 'inbound';
  const logger = namedConfig('envoy.access_loggers.open_telemetry', LOGGER, {
    common_config: {
      log_name: Config.LogName || direction,
      transport_api_version: 'V3',
      grpc_service: addGrpcTarget(context, Config.GrpcService, 'local_access_log'),
      grpc_stream_retry_policy: targetRetries(Config.RetryPolicy),
      buffer_flush_interval: maybeDuration(Config.BufferFlushInterval || undefined),
      buffer_size_bytes: Config.BufferSizeBytes || undefined,
      filter_state_objects_to_log: Config.FilterStateObjectsToLog,
    },
    body: logValue(Config.Body),
    attributes: logAttributes(Config.Attributes),
    resource_attributes: logAttributes(Config.ResourceAttributes),
  });
  return editChains(context.resources, direction, (filters) =>
    filters.map((filter) => {
      const { typed_config: config } = filter;
      if (config === undefined || !LOGGING_FILTERS.has(config['@type'])) return filter;
      return { ...filter, typed_config: { ...config, access_log: [...((config as HttpManager).access_log ?? []), logger] } };
    }),
  );
}

/** Converts every value to a string, because Envoy reads it as a format, and refuses the listener when it is a number. */
function logValue(value: unknown): ProtoMessage<'opentelemetry.proto.common.v1.AnyValue'> {
  const text = value ?? '';
  return { string_value: typeof text === 'string' ? text : JSON.stringify(text) };
}

function logAttributes(attributes: Readonly<Record<string, unknown>>): ProtoMessage<'opentelemetry.proto.common.v1.KeyValueList'> {
  return { values: Object.entries(attributes).map(([key, value]) => ({ key, value: logValue(value) })) };
}
