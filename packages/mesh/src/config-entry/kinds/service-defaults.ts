import { isIP } from 'node:net';
import type { schema } from '@lictor/protocol/internal';
import { requireName } from '../../field-rules.ts';
import { commonFields, integer, kept, list, object, pointer, port, string, toggle, unselectable } from '../../fields.ts';
import { type FieldProblem, findMetaProblems, rejectedAt, rejectProblems } from '../../problems.ts';
import { defineKind } from '../kind.ts';
import { envoyExtensions, expose, findExtensionProblems, meshGateway, transparentProxy, validateMutualTlsMode } from './common.ts';
import { findRateLimitProblems, rateLimitsSchema } from './rate-limits.ts';
import { findUpstreamConfigProblems, normaliseUpstreamConfig, upstreamConfig } from './upstream-config.ts';

export const serviceDefaultsSchema = object({
  ...commonFields,
  Protocol: kept(string()),
  Mode: string(),
  TransparentProxy: transparentProxy,
  MutualTLSMode: string(),
  MeshGateway: meshGateway,
  Expose: expose,
  ExternalSNI: string(),
  UpstreamConfig: pointer(object({ Overrides: list(upstreamConfig), Defaults: pointer(upstreamConfig) })),
  Destination: toggle(object({ Addresses: list(string()), Port: port() })),
  MaxInboundConnections: integer(),
  LocalConnectTimeoutMs: integer(),
  LocalRequestTimeoutMs: integer(),
  BalanceInboundConnections: string(),
  RateLimits: unselectable(toggle(rateLimitsSchema)),
  EnvoyExtensions: envoyExtensions,
});
export type ServiceDefaults = schema.Infer<typeof serviceDefaultsSchema>;

const PROTOCOLS = ['', 'http', 'http2', 'grpc', 'tcp'];
const HOSTNAME = /^(?=.{1,253}\.?$)[A-Za-z0-9_]([A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?(\.[A-Za-z0-9_]([A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?)*\.?$/;

export const serviceDefaults = defineKind({
  kind: 'service-defaults',
  schema: serviceDefaultsSchema,
  normalise: (entry) => {
    entry.Protocol = entry.Protocol.toLowerCase();
    for (const override of entry.UpstreamConfig?.Overrides ?? []) normaliseUpstreamConfig(override);
    if (entry.UpstreamConfig?.Defaults !== undefined) normaliseUpstreamConfig(entry.UpstreamConfig.Defaults);
  },
  validate: (entry) => {
    requireName(entry.Name);
    if (entry.Name === '*') throw rejectedAt(['Name'], 'service-defaults name must be the name of a service, and not a wildcard');
    validateMutualTlsMode(entry.MutualTLSMode);
    rejectProblems(findProblems(entry));
  },
});

function findProblems(entry: ServiceDefaults): FieldProblem[] {
  const { BalanceInboundConnections: balance, Protocol, UpstreamConfig, Destination, RateLimits } = entry;
  const problems = findMetaProblems(entry.Meta);
  if (balance !== '' && balance !== 'exact_balance')
    problems.push({ path: ['BalanceInboundConnections'], message: `invalid value for balance_inbound_connections: ${balance}` });
  if (!PROTOCOLS.includes(Protocol)) problems.push({ path: ['Protocol'], message: `invalid value for protocol: ${Protocol}` });
  if (UpstreamConfig !== undefined && Destination !== undefined) {
    problems.push({ path: ['UpstreamConfig'], message: 'UpstreamConfig and Destination are mutually exclusive for service defaults' });
    return problems;
  }
  for (const override of UpstreamConfig?.Overrides ?? []) problems.push(...findUpstreamConfigProblems(override, 'Overrides'));
  if (UpstreamConfig?.Defaults !== undefined) problems.push(...findUpstreamConfigProblems(UpstreamConfig.Defaults, 'Defaults'));
  if (Destination !== undefined) problems.push(...findDestinationProblems(Destination));
  if (RateLimits !== undefined) problems.push(...findRateLimitProblems(RateLimits));
  return [...problems, ...findExtensionProblems(entry.EnvoyExtensions)];
}

function findDestinationProblems({ Addresses, Port }: NonNullable<ServiceDefaults['Destination']>): FieldProblem[] {
  const messages = Addresses.length === 0 ? ['Destination must contain at least one valid address'] : [];
  const seen = new Set<string>();
  for (const address of Addresses) {
    if (seen.has(address)) messages.push(`Duplicate address '${address}' is not allowed`);
    else if (isIP(address) === 0 && !HOSTNAME.test(address))
      messages.push(`Destination address '${address}' is invalid Could not validate address ${address} as an IP or Hostname`);
    seen.add(address);
  }
  const problems = messages.map((message) => ({ path: ['Destination', 'Addresses'], message }));
  if (Port < 1 || Port > 65_535) problems.push({ path: ['Destination', 'Port'], message: `Invalid Port number ${Port}` });
  return problems;
}
