import { decode, DecodeError, schema } from '@lictor/protocol/internal';
import type { RuntimeConfig } from '../runtime-config.ts';
import type { RawReader } from '../source/index.ts';

const { boolean, duration, integer, object, oneOf, optional, record, string } = schema;
const auditSink = object({
  type: optional(oneOf('file')),
  format: optional(oneOf('json')),
  delivery_guarantee: optional(oneOf('best-effort')),
  path: string(),
  mode: string(),
  rotate_bytes: integer(0),
  rotate_duration: duration(),
  rotate_max_files: integer(-1),
});
const auditBlock = object({ enabled: boolean(), rpc_enabled: boolean(), sink: record(auditSink) });

const DEFAULT_MODE = '0600';
/** The start of the warning about an invalid block. */
export const AUDIT_LOG_OFF = 'the audit log is off';

/** Reads the block `audit`. An invalid one is dropped with a warning, because releases started with any. */
export function buildAudit(raw: RawReader): Pick<RuntimeConfig, 'auditSinks' | 'warnings'> {
  const ignore = (reason: string): Pick<RuntimeConfig, 'warnings'> => ({ warnings: [`${AUDIT_LOG_OFF}: ${reason}`] });
  let audit: schema.Infer<typeof auditBlock>;
  try {
    audit = decode(auditBlock, raw.map('audit'), { unknownKeys: 'error', source: { literalOf: () => undefined } });
  } catch (error) {
    if (error instanceof DecodeError)
      return ignore(`${['audit', ...error.steps].join('.')}: ${error.message.replaceAll(/\s+/g, ' ').trim()}`);
    throw error;
  }
  if (!audit.enabled) return { warnings: [] };
  const sinks = Object.entries(audit.sink);
  if (sinks.length === 0) return ignore('the block audit has no sink');
  for (const [name, { path, mode }] of sinks) {
    if (path === '' || path.endsWith('/')) return ignore(`the sink ${JSON.stringify(name)} needs the path of a file`);
    if (!/^(0?[0-7]{3})?$/.test(mode)) return ignore(`the mode of the sink ${JSON.stringify(name)} must be octal, such as "0640"`);
  }
  const auditSinks = sinks.map(([name, sink]) => ({
    name,
    path: sink.path,
    mode: Number.parseInt(sink.mode || DEFAULT_MODE, 8),
    rotateBytes: sink.rotate_bytes,
    rotateDurationMs: sink.rotate_duration,
    maxFiles: sink.rotate_max_files,
  }));
  const warnings = audit.rpc_enabled ? ['audit.rpc_enabled is ignored: each agent records the calls of its own HTTP and gRPC API'] : [];
  return { auditSinks, warnings };
}
