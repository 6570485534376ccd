import { always, encoder, type NodeService, nodeService, object, string } from '@lictor/protocol/internal';

/** The fields of an instance in agent endpoints, with those that only agents know. */
const agentService = object(
  { ...nodeService.fields, ContentHash: string(), Datacenter: always(string()) },
  {
    json: {
      order: {
        agent: [
          'Kind',
          'ID',
          'Service',
          'Tags',
          'Meta',
          'Port',
          'Ports',
          'Address',
          'SocketPath',
          'TaggedAddresses',
          'Weights',
          'EnableTagOverride',
          'ContentHash',
          'Proxy',
          'Connect',
          'PeerName',
          'Datacenter',
        ],
      },
    },
  },
);
const encode = encoder(agentService, 'agent');

export function agentServiceJson(service: NodeService, datacenter: string, contentHash = ''): object {
  const { Proxy: proxy, ...rest } = service;
  return encode({
    ...rest,
    ...(service.Kind !== '' && { Proxy: proxy }),
    Weights: { Passing: Math.max(service.Weights.Passing, 0) || 1, Warning: service.Weights.Warning },
    ContentHash: contentHash,
    Datacenter: datacenter,
    CreateIndex: 0,
    ModifyIndex: 0,
  } as Parameters<typeof encode>[0]) as object;
}
