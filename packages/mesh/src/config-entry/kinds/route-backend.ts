import { parseHostPort } from '@lictor/base';
import { rejected, type schema } from '@lictor/protocol/internal';
import { isHttpLike } from '../../field-rules.ts';
import { kept, list, object, string, toggle } from '../../fields.ts';
import { quote } from '../../problems.ts';
import { findCaProblem } from './certificates.ts';

const MAX_ALT_NAMES = 16;
const HOST = /^[\w.:-]{1,253}$/;

/** The fields that say how a gateway reaches a service of a route. Consul has only `Name`. */
export const backendFields = {
  Name: kept(string()),
  Address: string(),
  BackendTLS: toggle(object({ ServerName: string(), CA: string(), SubjectAltNames: list(string()) })),
};
const backend = object(backendFields);

/** Only the services of an http-route have a `Protocol`. */
export type RouteBackend = schema.Infer<typeof backend> & { Protocol?: string };

export function validateBackend({ Address, Protocol, BackendTLS }: RouteBackend, where: string): void {
  const { host = '', port = 0 } = parseHostPort(Address) ?? {};
  if (Address !== '' && !(HOST.test(host) && port > 0)) throw rejected(`${where}, Address ${quote(Address)} must be a host with a port`);
  if (Protocol && !isHttpLike(Protocol)) throw rejected(`${where}, Protocol should be http, http2 or grpc`);
  if (BackendTLS === undefined) return;
  const { ServerName, CA, SubjectAltNames } = BackendTLS;
  if (!HOST.test(ServerName)) throw rejected(`${where}, BackendTLS needs a ServerName, which is a DNS name or an IP address`);
  if (SubjectAltNames.length > MAX_ALT_NAMES || !SubjectAltNames.every((name) => /^[!-~]{1,253}$/.test(name)))
    throw rejected(`${where}, BackendTLS, SubjectAltNames must be at most ${MAX_ALT_NAMES} DNS names or URIs`);
  const problem = CA === '' ? undefined : findCaProblem(CA);
  if (problem !== undefined) throw rejected(`${where}, BackendTLS, CA: ${problem}`);
}
