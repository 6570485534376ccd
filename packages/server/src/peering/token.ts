import { createHash, timingSafeEqual } from 'node:crypto';
import { decode, peeringServerName, rejected, schema, Secret } from '@lictor/protocol/internal';
import { isUuid } from '../fsm/prepared-query/guards.ts';
import type { Acceptor, ClusterIdentity } from '../state/tables/peerings.ts';
import { areValidAddresses, parseClusterIdentity, requireValid } from './validate.ts';

const { list, object, string } = schema;

/** The JSON inside a token has Consul's fields, because tools read the addresses from it. */
const tokenJson = object({
  CA: list(string()),
  ManualServerAddresses: list(string()),
  ServerAddresses: list(string()),
  ServerName: string(),
  PeerID: string(),
  EstablishmentSecret: string(),
  Remote: object({ Datacenter: string() }),
});

/** The content of a peering token, which the operator copies from the accepting cluster to the dialling one. */
export interface PeeringToken {
  readonly acceptor: Acceptor;
  readonly cluster: ClusterIdentity;
  readonly secret: Secret;
}

export function encodePeeringToken({ acceptor, cluster, secret }: PeeringToken): string {
  const json = {
    CA: cluster.RootPEMs,
    ManualServerAddresses: acceptor.ManualAddresses.length === 0 ? null : acceptor.ManualAddresses,
    ServerAddresses: acceptor.Addresses,
    ServerName: acceptor.ServerName,
    PeerID: acceptor.PeerID,
    EstablishmentSecret: secret.reveal(),
    Remote: { Partition: 'default', Datacenter: cluster.Datacenter },
  };
  return Buffer.from(JSON.stringify(json)).toString('base64');
}

/** @throws LictorError whose message quotes nothing of the token, because the token contains a secret */
export function parsePeeringToken(text: string): PeeringToken {
  const { CA, ManualServerAddresses, ServerAddresses, ServerName, PeerID, EstablishmentSecret, Remote } = decodeToken(text.trim());
  const TrustDomain = ServerName.split('.').slice(3).join('.');
  const cluster = parseClusterIdentity({ TrustDomain, Datacenter: Remote.Datacenter, RootPEMs: CA });
  requireValid(ServerName === peeringServerName(cluster.Datacenter, TrustDomain), 'server name');
  requireValid(isUuid(PeerID) && isUuid(EstablishmentSecret), 'peer ID or secret');
  const lists = [ManualServerAddresses, ServerAddresses];
  requireValid(lists.every(areValidAddresses) && lists.flat().length > 0, 'list of server addresses');
  const acceptor = { PeerID, ServerName, Addresses: ServerAddresses, ManualAddresses: ManualServerAddresses };
  return { acceptor, cluster, secret: new Secret(EstablishmentSecret) };
}

function decodeToken(text: string): schema.Infer<typeof tokenJson> {
  const foreign = text.search(/[^A-Za-z0-9+/=]/);
  const validLength = foreign >= 0 ? foreign : text.length - (text.length % 4);
  if (validLength < text.length) throw rejected(`failed to decode token: illegal base64 data at input byte ${validLength}`);
  try {
    return decode(tokenJson, JSON.parse(Buffer.from(text, 'base64').toString()));
  } catch {
    throw rejected('failed to decode token: it is not a peering token');
  }
}

/** Hashes a secret for storage. Secrets are random UUIDs, so the hash needs no salt. */
export function hashSecret(secret: string): string {
  return createHash('sha256').update(secret).digest('hex');
}

export function matchesHash(secret: string, hash = ''): boolean {
  const given = hashSecret(secret);
  return given.length === hash.length && timingSafeEqual(Buffer.from(given), Buffer.from(hash));
}
