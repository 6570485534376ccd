import type { UpstreamName } from '@lictor/protocol/internal';
import { MeshError } from './mesh-error.ts';

const HOST = /^([\w-]{1,256})\.(service|connect|virtual|query)(?:\.([\w-]{1,64})(\.peer)?)?\.consul\.?$/i;

/**
 * Parses a host as Consul's DNS names it: `api.service.consul`, `api.service.dc2.consul`, `api.service.east.peer.consul` or
 * `nearest-api.query.consul`. @throws MeshError
 */
export function parseMeshHost(host: string): UpstreamName {
  const [, Name, kind = '', place = '', peerLabel] = HOST.exec(host) ?? [];
  const IsQuery = kind.toLowerCase() === 'query';
  if (Name === undefined || (IsQuery && peerLabel !== undefined)) {
    const forms = 'NAME.service[.DATACENTER].consul or NAME.query[.DATACENTER].consul';
    throw new MeshError('invalid', `${JSON.stringify(host)} is not a host of the mesh: use ${forms}`);
  }
  return peerLabel === undefined ? { Name, Datacenter: place, IsQuery } : { Name, Datacenter: '', IsQuery, Peer: place };
}

/** Parses the name of a service, or a host of the mesh. @throws MeshError */
export function parseUpstreamName(name: string): UpstreamName {
  if (name === '' || name === '*') throw new MeshError('invalid', `${JSON.stringify(name)} is not the name of a service`);
  return /\.consul\.?$/i.test(name) ? parseMeshHost(name) : { Name: name, Datacenter: '', IsQuery: false };
}
