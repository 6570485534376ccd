import { isIPv4, isIPv6 } from 'node:net';
import type { CheckServiceNode, Node, NodeService, NodeServices, ServiceInstance } from '@lictor/protocol/internal';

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

/**
 * Replaces addresses in another datacenter by their WAN addresses. A value without changes is returned as the same object, because encoded
 * answers are cached by identity.
 */
export function translateNodes(config: TranslationConfig, datacenter: string, nodes: readonly Node[]): readonly Node[] {
  return usesWanAddresses(config, datacenter) ? nodes.map((node) => translateNode(config, node)) : nodes;
}

export function translateInstances(
  config: TranslationConfig,
  datacenter: string,
  instances: readonly ServiceInstance[],
): readonly ServiceInstance[] {
  if (!usesWanAddresses(config, datacenter)) return instances;
  return instances.map(({ node, service }) => ({
    node: translateNode(config, node),
    service: translateService(config, datacenter, service),
  }));
}

export function translateCheckedInstances(
  config: TranslationConfig,
  datacenter: string,
  instances: readonly CheckServiceNode[],
): readonly CheckServiceNode[] {
  if (!usesWanAddresses(config, datacenter)) return instances;
  return instances.map(({ Node, Service, Checks }) => ({
    Node: translateNode(config, Node),
    Service: translateService(config, datacenter, Service),
    Checks,
  }));
}

export function translateNodeServices(config: TranslationConfig, datacenter: string, found: NodeServices): NodeServices {
  if (!usesWanAddresses(config, datacenter)) return found;
  const services = Object.entries(found.Services).map(([id, service]) => [id, translateService(config, datacenter, service)]);
  return { Node: translateNode(config, found.Node), Services: Object.fromEntries(services) as NodeServices['Services'] };
}

function choose(address: string, tagged: (tag: string) => string, isWan: boolean): Addresses {
  const wan = isWan ? tagged('wan') : '';
  const ofFamily = (family: 'ipv4' | 'ipv6', isMember: (text: string) => boolean): string =>
    [isWan ? tagged(`wan_${family}`) : '', wan, tagged(`lan_${family}`), address].find(isMember) ?? '';
  return { main: wan || address, ipv4: ofFamily('ipv4', isIPv4), ipv6: ofFamily('ipv6', isIPv6) };
}

function translateNode(config: TranslationConfig, node: Node): Node {
  return { ...node, Address: nodeAddresses(config, node).main };
}

function translateService(config: TranslationConfig, datacenter: string, service: NodeService): NodeService {
  const Port = service.TaggedAddresses?.['wan']?.Port || service.Port;
  return { ...service, Address: serviceAddresses(config, service, datacenter).main, Port };
}
