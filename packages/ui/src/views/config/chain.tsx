import type { ChainNode, DiscoveryChain } from '@lictor/protocol';
import { link, linkIn } from '../../api/location.ts';
import { Graph, type GraphEdge, type GraphNode } from '../../components/graph.tsx';
import { Live } from '../../components/loaded.tsx';
import { Facts, Notice } from '../../components/values.tsx';
import { describeMatch } from '../../text/match.ts';
import { path } from '../../text/path.ts';

/** Draws the compiled discovery chain: the way of a request from the router through splitters to the instances. */
export function Chain({ service }: { service: string }) {
  return (
    <Live<{ Chain: DiscoveryChain }> from={path`/v1/discovery-chain/${service}`} what="routes">
      {({ Chain: chain }) => (
        <>
          <Facts of={{ Protocol: chain.Protocol }} />
          {chain.Default && <Notice>No config entry changes its routing, so all traffic goes to its healthy instances.</Notice>}
          <Graph
            label="Discovery chain"
            nodes={nodesOf(chain)}
            edges={Object.entries(chain.Nodes).flatMap(([id, node]) => edgesOf(id, node))}
          />
        </>
      )}
    </Live>
  );
}

function nodesOf({ Nodes, Targets }: DiscoveryChain): GraphNode[] {
  const steps = Object.entries(Nodes)
    .filter(([, { Type }]) => Type !== 'resolver')
    .map(([id, { Type, Name }]): GraphNode => {
      const title = Name.replace(/\.default\.default$/, '');
      return { id, title, detail: Type, href: link('config', `service-${Type}`, title) };
    });
  // A resolver is drawn as its target. Targets of a failover have no resolver in the chain.
  const targets = Object.values(Targets).map(
    ({ ID, Service, ServiceSubset, Datacenter = '', Peer }): GraphNode => ({
      id: `resolver:${ID}`,
      title: ServiceSubset ? `${Service} (${ServiceSubset})` : Service,
      detail: Peer ? `at peer ${Peer}` : `in ${Datacenter}`,
      href: Peer ? link('peers', Peer, Service) : linkIn(Datacenter, 'services', Service),
    }),
  );
  return [...steps, ...targets];
}

function edgesOf(from: string, node: ChainNode): GraphEdge[] {
  const edge = (position: number, to: string, title: string, detail: string): GraphEdge => ({
    id: `${from} ${position}`,
    from,
    to,
    title,
    detail,
  });
  switch (node.Type) {
    case 'router':
      return node.Routes.map(({ Definition, NextNode }, position) =>
        edge(position, NextNode, describeMatch(Definition.Match?.HTTP), `route ${position + 1}`),
      );
    case 'splitter':
      return node.Splits.map(({ Weight = 0, NextNode }, position) => edge(position, NextNode, `${Weight} %`, 'of requests'));
    case 'resolver':
      return (node.Resolver.Failover?.Targets ?? []).map((target, position) => ({
        ...edge(position, `resolver:${target}`, 'failover', `choice ${position + 1}`),
        tone: 'warn',
      }));
  }
}
