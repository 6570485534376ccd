import type { ConfigEntry } from '@lictor/protocol/internal';
import type { RouteBackend } from '../config-entry/kinds/route-backend.ts';
import { ownDestinationFields, type ServiceRouter } from '../config-entry/kinds/service-router.ts';
import { decodeApiGateway, decodeHttpRoute, decodeTcpRoute } from './entries.ts';

/** Returns the name of a field in the entry of a gateway, route or router that Consul and Lictor 0.2 do not know. */
export function findOwnField(entry: ConfigEntry): string | undefined {
  return ownFieldsOf(entry)
    .flatMap((fields) => Object.entries(fields))
    .find(([, value]) => value)?.[0];
}

function ownFieldsOf(entry: ConfigEntry): readonly Record<string, unknown>[] {
  const ofBackend = ({ Address, Protocol, BackendTLS }: RouteBackend) => ({ Address, Protocol, BackendTLS });
  if (entry.Kind === 'tcp-route') return decodeTcpRoute(entry).Services.map(ofBackend);
  if (entry.Kind === 'service-router') {
    const fields = ((entry['Routes'] ?? []) as ServiceRouter['Routes']).flatMap(({ Destination }) => Object.entries(Destination ?? {}));
    return fields.map(([name]) => ({ [name]: Object.hasOwn(ownDestinationFields, name) }));
  }
  if (entry.Kind === 'api-gateway') {
    const { Listeners, BackendCertificate } = decodeApiGateway(entry);
    return Listeners.map(({ ServerName, TLS: { ClientCA } }) => ({ ServerName, ClientCA, BackendCertificate }));
  }
  return (entry.Kind === 'http-route' ? decodeHttpRoute(entry).Rules : []).flatMap((rule) => [
    { Redirect: rule.Filters.Redirect, CORS: rule.Filters.CORS, Mirrors: rule.Filters.Mirrors.length },
    ...[rule, ...rule.Services].map(({ Filters }) => ({ 'the Hostname of URLRewrite': Filters.URLRewrite?.Hostname })),
    ...rule.Services.map(ofBackend),
  ]);
}
