import { messageOf } from '@lictor/base';
import { LictorError, rejected, schema } from '@lictor/protocol/internal';
import { validateMeta } from '../../field-rules.ts';
import { commonFields, kept, list, object, opaque, pointer, string } from '../../fields.ts';
import { quote, rejectedAt, rejectProblems, validateAt } from '../../problems.ts';
import { defineKind } from '../kind.ts';
import {
  accessLogs,
  envoyExtensions,
  expose,
  findExtensionProblems,
  meshGateway,
  transparentProxy,
  validateMutualTlsMode,
} from './common.ts';
import { validateLocalityMode } from './load-balancer.ts';

export const PROXY_DEFAULTS_NAME = 'global';

export const proxyDefaultsSchema = object({
  ...commonFields,
  Config: kept(opaque()),
  Mode: string(),
  TransparentProxy: transparentProxy,
  MutualTLSMode: string(),
  MeshGateway: meshGateway,
  Expose: expose,
  AccessLogs: accessLogs,
  EnvoyExtensions: envoyExtensions,
  FailoverPolicy: pointer(object({ Mode: string(), Regions: schema.optional(list(string())) })),
  PrioritizeByLocality: pointer(object({ Mode: string() })),
});
export type ProxyDefaults = schema.Infer<typeof proxyDefaultsSchema>;

const LOG_TYPES = ['', 'file', 'stderr', 'stdout'];

export const proxyDefaults = defineKind({
  kind: 'proxy-defaults',
  schema: proxyDefaultsSchema,
  normalise: (entry) => {
    if (entry.Name !== '' && entry.Name !== PROXY_DEFAULTS_NAME)
      throw rejectedAt(['Name'], `invalid name (${quote(entry.Name)}), only "global" is supported`);
    entry.Name = PROXY_DEFAULTS_NAME;
  },
  validate: (entry) => {
    validateAt(['AccessLogs'], entry.AccessLogs, validateAccessLogs);
    validateMeta(entry.Meta);
    rejectProblems(findExtensionProblems(entry.EnvoyExtensions));
    if (entry.FailoverPolicy?.Mode) throw rejectedAt(['FailoverPolicy'], 'Setting failover policies requires Consul Enterprise');
    validateLocalityMode(entry.PrioritizeByLocality?.Mode);
    validateMutualTlsMode(entry.MutualTLSMode);
  },
});

function validateAccessLogs(logs: ProxyDefaults['AccessLogs']): void {
  if (!LOG_TYPES.includes(logs.Type)) throw rejected(`invalid access log type: ${logs.Type}`);
  if (logs.Type === 'file' && logs.Path === '') throw rejected('path must be specified when using file type access logs');
  if (logs.JSONFormat !== '' && logs.TextFormat !== '') throw rejected('cannot specify both access log JSONFormat and TextFormat');
  if (logs.Type !== 'file' && logs.Path !== '') throw rejected('path is only valid for file type access logs');
  if (logs.JSONFormat === '') return;
  try {
    JSON.parse(logs.JSONFormat);
  } catch (cause) {
    const reason = messageOf(cause);
    throw new LictorError('rejected', `invalid access log json for JSON format: ${reason}`, { cause });
  }
}
