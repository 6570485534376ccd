import { isIP } from 'node:net';
import { parseHostPort } from '@lictor/base';
import { validateWeights } from '@lictor/mesh/internal';
import { encodePem, splitPemBundle, TrustBundle } from '@lictor/pki/internal';
import { isPeerName, LictorError } from '@lictor/protocol/internal';
import { isName } from '../fsm/catalog/guards.ts';
import type { ExportedInstance } from '../fsm/catalog/imported.ts';
import { encodeMsgpack } from '../msgpack/codec.ts';
import { checkMsgpack } from '../msgpack/measure.ts';
import { isMeshName } from '../queries/exports.ts';
import type { ClusterIdentity, ServiceOffer } from '../state/tables/peerings.ts';
import {
  MAX_ADDRESSES,
  MAX_EXPORTED_NAME_BYTES,
  MAX_IDENTITIES,
  MAX_INSTANCE_BYTES,
  MAX_INSTANCE_VALUES,
  MAX_ROOT_LENGTH,
  MAX_ROOTS,
} from './limits.ts';

/** A trust domain has exactly one label before `consul`, so that a server name of one cluster cannot end in the trust domain of another. */
const TRUST_DOMAIN = /^[a-z0-9-]{1,63}\.consul$/;
const DATACENTER = /^[a-z0-9_-]{1,63}$/;
const HOST_NAME = /^(?=.{1,253}$)[\w-]{1,63}(?:\.[\w-]{1,63})*\.?$/;
const PROTOCOLS = ['tcp', 'http', 'http2', 'grpc'];

export const isCatalogName = (name: string): boolean => name !== '' && Buffer.byteLength(name) <= MAX_EXPORTED_NAME_BYTES && isName(name);

export function isDialable(address: string): boolean {
  const parsed = parseHostPort(address);
  return parsed !== undefined && parsed.port > 0 && isHost(parsed.host);
}

export function areValidAddresses(addresses: readonly string[]): boolean {
  return addresses.length <= MAX_ADDRESSES && addresses.every(isDialable);
}

export function isValidOffer({ Service, Consumer, Protocol, Identities }: ServiceOffer): boolean {
  const hasValidIdentities = Identities.length === 0 || (Identities.length <= MAX_IDENTITIES && [Service, ...Identities].every(isMeshName));
  return isCatalogName(Service) && isPeerName(Consumer) && PROTOCOLS.includes(Protocol) && hasValidIdentities;
}

export function isValidInstance(instance: ExportedInstance): boolean {
  const { Node, ID, IsGateway, Address, Port, Weights } = instance;
  const encoded = encodeMsgpack(instance);
  if (encoded.length > MAX_INSTANCE_BYTES || checkMsgpack(encoded, MAX_INSTANCE_VALUES) !== undefined) return false;
  if (!isCatalogName(Node.Node) || !isCatalogName(ID) || !isName(Node.Address + Address) || validateWeights(Weights) !== undefined)
    return false;
  // A mesh gateway's address is checked more strictly, because it goes into the configuration of proxies.
  return Port >= 0 && Port <= 65_535 && (!IsGateway || (Port > 0 && isHost(Address)));
}

/** @throws LictorError `invalid-argument` */
export function parseClusterIdentity({ TrustDomain, Datacenter, RootPEMs }: ClusterIdentity): ClusterIdentity {
  requireValid(TRUST_DOMAIN.test(TrustDomain), 'trust domain');
  requireValid(DATACENTER.test(Datacenter), 'datacenter');
  return { TrustDomain, Datacenter, RootPEMs: parseRoots(RootPEMs) };
}

/**
 * Validates a peer's roots and encodes them again, so that proxies receive only the certificates that were checked.
 * @throws LictorError `invalid-argument`
 */
export function parseRoots(pems: readonly string[]): readonly string[] {
  requireValid(pems.length <= MAX_ROOTS && pems.every((pem) => pem.length <= MAX_ROOT_LENGTH), 'list of roots');
  try {
    const rootPems = pems.flatMap(splitPemBundle).map((der) => encodePem('CERTIFICATE', der));
    const bundle = rootPems.length <= MAX_ROOTS ? new TrustBundle([{ trustDomain: 'peer', rootPems }]) : undefined;
    if (bundle?.rootsOf('peer')?.length) return rootPems;
  } catch (cause) {
    throw new LictorError('invalid-argument', 'the peer has sent an invalid root certificate', { cause });
  }
  throw new LictorError('invalid-argument', 'the peer has sent an invalid list of roots');
}

/** @throws LictorError `invalid-argument` */
export function requireValid(isValid: boolean, what: string): asserts isValid {
  if (!isValid) throw new LictorError('invalid-argument', `the peer has sent an invalid ${what}`);
}

function isHost(host: string): boolean {
  return isIP(host) === 0 ? HOST_NAME.test(host) : !host.includes('%');
}
