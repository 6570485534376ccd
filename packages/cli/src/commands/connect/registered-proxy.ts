import type { AgentService, LictorClient } from '@lictor/sdk';
import { CommandFailure, withErrorPrefix } from '../../framework/command.ts';

/** A proxy or gateway, merged with central configuration. It comes from the catalog when a node is named, and otherwise from the agent. */
export async function fetchProxy(client: LictorClient, proxyId: string, nodeName: string): Promise<AgentService> {
  const service =
    nodeName === ''
      ? (await withErrorPrefix('failed fetch proxy config from local agent', () => client.agent.service(proxyId))).value
      : await fetchFromCatalog(client, proxyId, nodeName);
  if (!service.Kind) throw new CommandFailure(`Service ${JSON.stringify(proxyId)} is not a Connect proxy or gateway`);
  return service;
}

async function fetchFromCatalog(client: LictorClient, proxyId: string, nodeName: string): Promise<AgentService> {
  const { value } = await withErrorPrefix(`failed to fetch proxy config from catalog for node ${JSON.stringify(nodeName)}`, () =>
    client.catalog.nodeServices(nodeName, { mergeCentralConfig: true }),
  );
  const service = value?.Services?.find(({ ID }) => ID === proxyId);
  if (service === undefined) throw new CommandFailure(`Proxy service with ID ${JSON.stringify(proxyId)} not found`);
  return { ...service, Datacenter: value?.Node?.Datacenter ?? '' };
}
