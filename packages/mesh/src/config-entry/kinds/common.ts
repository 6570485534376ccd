import { boolean, kept, list, object, opaque, port, record, string } from '../../fields.ts';
import { type FieldProblem, quote, rejectedAt } from '../../problems.ts';

export const meshGateway = object({ Mode: string() });
export const transparentProxy = object({ OutboundListenerPort: port(), DialedDirectly: boolean() });
export const expose = object({
  Checks: boolean(),
  Paths: list(
    object({ ListenerPort: port(), Path: string(), LocalPathPort: port(), Protocol: string(), ParsedFromCheck: kept(boolean()) }),
  ),
});
export const accessLogs = object({
  Enabled: boolean(),
  DisableListenerLogs: boolean(),
  Type: string(),
  Path: string(),
  JSONFormat: string(),
  TextFormat: string(),
});
export const envoyExtensionSchema = object({
  Name: kept(string()),
  Required: kept(boolean()),
  Arguments: kept(opaque()),
  ConsulVersion: kept(string()),
  EnvoyVersion: kept(string()),
});
export const envoyExtensions = list(envoyExtensionSchema);
export const headerModifiers = object({ Add: record(string()), Set: record(string()), Remove: list(string()) });
/** The JWT requirement of an API gateway's listener or route, which only Consul Enterprise enforces. */
export const gatewayJwt = object({ Providers: list(opaque()) });

const MUTUAL_TLS_MODES = ['', 'strict', 'permissive'];

export function validateMutualTlsMode(mode: string): void {
  if (!MUTUAL_TLS_MODES.includes(mode))
    throw rejectedAt(['MutualTLSMode'], `Invalid MutualTLSMode ${quote(mode)}. Must be one of "", "strict", or "permissive".`);
}

export function findExtensionProblems(extensions: readonly { readonly Name: string }[]): FieldProblem[] {
  return extensions.flatMap(({ Name }, at) =>
    Name === '' ? { path: ['EnvoyExtensions', at], message: `invalid EnvoyExtensions[${at}]: Name is required` } : [],
  );
}
