import type { HostPort } from '@lictor/base';
import { DecodeError, duration, type Infer, integer, list, object, oneOf, type Schema, string } from '@lictor/protocol/internal';
import { quote } from '../problems.ts';

const LOCAL_URI = /^(?:\w+:\/\/)?\[?(localhost|127\.0\.0\.1|::1|)\]?:(\d{1,5})$/;
const MAX_DURATION_MS = 24 * 3_600_000;
/** The limit of every list in the arguments of an extension. */
const MAX_ARGUMENT_ITEMS = 128;

/** Adds rules to a schema. Each is a condition that has to hold, with the message for a value that breaks it. A missing value is not tested. */
export function withRules<T>(schema: Schema<T>, rules: (value: T) => readonly (readonly [holds: boolean, message: string])[]): Schema<T> {
  return {
    ...schema,
    decode: (input, context) => {
      const value = schema.decode(input, context);
      const broken = rules(value).find(([holds]) => !holds);
      if (broken !== undefined) throw new DecodeError(context.path, broken[1]);
      return value;
    },
  };
}

export const shortList = <T>(item: Schema<T>): Schema<T[]> => list(item, MAX_ARGUMENT_ITEMS);
export const unsigned32 = integer(0, 2 ** 32 - 1);
export const shortDuration = withRules(duration(), (ms) => [[ms === 0 || (ms >= 1 && ms <= MAX_DURATION_MS), 'must be from 1ms to 24h']]);
export const proxyType = oneOf('', 'connect-proxy');
export const trafficDirection = oneOf('', 'inbound', 'outbound');
export const serviceReference = object({ Name: string() });
export const headerValues = shortList(
  withRules(object({ Key: string(), Value: string() }), ({ Key }) => [[Key !== '', 'Key is required']]),
);

/** A server that an extension calls. It is either an upstream or on the proxy's own host, because a connection to a URI has no TLS. */
export const extensionTarget = withRules(
  object({ Service: serviceReference, URI: string(), Timeout: shortDuration }),
  ({ Service, URI }) => [
    [(Service.Name === '') !== (URI === ''), 'exactly one of Service or URI must be set'],
    [URI === '' || parseLocalUri(URI) !== undefined, `URI must be localhost, 127.0.0.1 or ::1 with a port, not ${quote(URI)}`],
  ],
);
export type ExtensionTarget = Infer<typeof extensionTarget>;

export function hasTarget({ Target }: { readonly Target: ExtensionTarget }): boolean {
  return Target.URI !== '' || Target.Service.Name !== '';
}

export function parseLocalUri(uri: string): HostPort | undefined {
  const [, host, digits] = LOCAL_URI.exec(uri) ?? [];
  const port = Number(digits);
  return port >= 1 && port <= 65_535 ? { host: host || 'localhost', port } : undefined;
}

export const extensionGrpcService = object({ Target: extensionTarget, Authority: string(), InitialMetadata: headerValues });
export type ExtensionGrpcService = Infer<typeof extensionGrpcService>;

export const DEFAULT_BACK_OFF_MS = 1000;
export const extensionRetries = object({
  NumRetries: unsigned32,
  RetryBackOff: withRules(object({ BaseInterval: shortDuration, MaxInterval: shortDuration }), ({ BaseInterval, MaxInterval }) => [
    [MaxInterval === 0 || MaxInterval >= (BaseInterval || DEFAULT_BACK_OFF_MS), 'MaxInterval must be at least BaseInterval'],
  ]),
});
export type ExtensionRetries = Infer<typeof extensionRetries>;
