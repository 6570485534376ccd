import type { CheckServiceNode, Node, NodeService, NodeServices, ServiceInstance } from '@lictor/protocol/internal';
import { nodeAddresses, serviceAddresses, type TranslationConfig, usesWanAddresses } from './translate.ts';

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

function translateNode(config: TranslationConfig, node: Node): Node {
  return { ...node, Address: nodeAddresses(config, node).main };
}

function translateService(config: TranslationConfig, datacenter: string, service: NodeService): NodeService {
  const Port = service.TaggedAddresses?.['wan']?.Port || service.Port;
  return { ...service, Address: serviceAddresses(config, service, datacenter).main, Port };
}
