import { memoised } from '@lictor/base';
import { type ConfigEntry, type ConfigEntryKind, decode, type schema, upstreamId } from '@lictor/protocol/internal';
import { apiGatewaySchema } from '../config-entry/kinds/api-gateway.ts';
import { certificateSchema } from '../config-entry/kinds/certificates.ts';
import { httpRouteSchema } from '../config-entry/kinds/http-route.ts';
import { ingressGatewaySchema } from '../config-entry/kinds/ingress-gateway.ts';
import { tcpRouteSchema } from '../config-entry/kinds/tcp-route.ts';
import type { ConfigEntryLookup } from '../discovery-chain/entries.ts';

/** One consistent view of the stored config entries. */
export interface EdgeEntries {
  readonly lookUp: ConfigEntryLookup;
  /** Returns all entries of a kind, ordered by name. */
  list(kind: ConfigEntryKind): readonly ConfigEntry[];
}

export const decodeApiGateway = decoderOf(apiGatewaySchema);
export const decodeCertificate = decoderOf(certificateSchema);
export const decodeHttpRoute = decoderOf(httpRouteSchema);
export const decodeIngressGateway = decoderOf(ingressGatewaySchema);
export const decodeTcpRoute = decoderOf(tcpRouteSchema);

/** The key of a gateway's service among the upstreams of its snapshot. */
export function edgeUpstreamId(service: string): string {
  return upstreamId({ Name: service, Datacenter: '', IsQuery: false });
}

/** Stored entries are immutable, so a write of one route does not repeat the work for all others. */
function decoderOf<T extends object>(as: schema.Schema<T>): (entry: ConfigEntry) => T {
  return memoised((entry) => decode(as, entry));
}
