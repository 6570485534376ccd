import { isIPv4, isIPv6 } from 'node:net';
import type { Node, NodeService } from '@lictor/protocol/internal';

/** The settings of the agent that decide between LAN and WAN addresses. */
export interface TranslationConfig {
  readonly datacenter: string;
  readonly translateWanAddresses: boolean;
}

/** The addresses of a node or an instance. A field is empty when there is no such address. */
export interface Addresses {
  /** The registered address or its WAN address; it may be a host name. */
  readonly main: string;
  readonly ipv4: string;
  readonly ipv6: string;
}

/** True for another datacenter when `translate_wan_addrs` is set. */
export function usesWanAddresses(config: TranslationConfig, datacenter: string): boolean {
  return config.translateWanAddresses && datacenter !== '' && datacenter !== config.datacenter;
}

export function nodeAddresses(config: TranslationConfig, node: Node): Addresses {
  return choose(node.Address, (tag) => node.TaggedAddresses?.[tag] ?? '', usesWanAddresses(config, node.Datacenter));
}

/** The addresses of an instance. All fields are empty when it has none and is reached at its node's address. */
export function serviceAddresses(config: TranslationConfig, service: NodeService, datacenter: string): Addresses {
  return choose(service.Address, (tag) => service.TaggedAddresses?.[tag]?.Address ?? '', usesWanAddresses(config, datacenter));
}

export function servicePort(config: TranslationConfig, service: NodeService, datacenter: string): number {
  const wanPort = usesWanAddresses(config, datacenter) ? service.TaggedAddresses?.['wan']?.Port : undefined;
  return wanPort || (service.Ports?.find((port) => port.Default)?.Port ?? service.Port);
}

function choose(address: string, tagged: (tag: string) => string, isWan: boolean): Addresses {
  const wan = isWan ? tagged('wan') : '';
  const ofFamily = (family: 'ipv4' | 'ipv6', isMember: (text: string) => boolean): string =>
    [isWan ? tagged(`wan_${family}`) : '', wan, tagged(`lan_${family}`), address].find(isMember) ?? '';
  return { main: wan || address, ipv4: ofFamily('ipv4', isIPv4), ipv6: ofFamily('ipv6', isIPv6) };
}
