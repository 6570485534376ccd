import { hash } from 'node:crypto';
import type { ConfigEntry, EdgeUpstream } from '@lictor/protocol/internal';
import type { RouteBackend } from '../config-entry/kinds/route-backend.ts';
import type { GatewayLimits } from '../config-entry/kinds/upstream-config.ts';
import { decodeCertificate } from './entries.ts';
import { upstreamsOf } from './settings.ts';

type Use = RouteBackend & { readonly Limits?: GatewayLimits | undefined };

/** Returns the name of a backend's upstream. Two routes that reach one service in different ways share no connections. */
export function upstreamNameOf({ Name, Address, Protocol, BackendTLS }: RouteBackend): string {
  if (!Address && !Protocol && BackendTLS === undefined) return Name;
  return `${Name}~${hash('sha256', JSON.stringify([Address, Protocol, BackendTLS])).slice(0, 16)}`;
}

/** @param certificate the inline-certificate that the gateway shows to backends with TLS */
export function backendUpstreamsOf(uses: readonly Use[], defaults: GatewayLimits | undefined, certificate?: ConfigEntry): EdgeUpstream[] {
  const pair = certificate && decodeCertificate(certificate);
  const client = pair && { Client: { Certificate: pair.Certificate, PrivateKey: pair.PrivateKey } };
  return [...Map.groupBy(uses, upstreamNameOf)].flatMap(([Service, own]) => {
    const { Name, Address, Protocol, BackendTLS } = own[0]!;
    const upstreams = upstreamsOf(own, defaults);
    if (Service === Name) return upstreams;
    // A server outside the mesh has no entry that names its protocol.
    const protocol = Protocol === '' && Address !== '' ? 'http' : Protocol;
    const Backend = { Service: Name, Address, ...(BackendTLS && { TLS: { ...BackendTLS, ...client } }) };
    return upstreams.map(({ Config }) => ({ Service, Config: { ...Config, ...(protocol && { protocol }) }, Backend }));
  });
}
