import type { ChainNode, DiscoveryChain } from '@lictor/protocol/internal';
import { link, linkIn } from '../../api/location.ts';
import { toneOf } from '../../components/values.tsx';
import { formatShare, plural } from '../../text/format.ts';
import { describeMatch } from '../../text/match.ts';
import { formatWeight, type RoutedTarget } from './chain.ts';
import { type BoxEdge, BoxGraph, type BoxNode } from './graph.tsx';
import { type Measure, targetName, troubleIn } from './measure.ts';

/** Draws the compiled discovery chain: the way of a request from the router through splitters to the instances. */
export function ChainDrawing({ chain, measures }: { chain: DiscoveryChain; measures: readonly Measure<RoutedTarget>[] }) {
  const nodes = Object.entries(chain.Nodes);
  // A resolver is drawn as its target. Targets of a failover have no resolver in the chain.
  const steps = nodes.filter(([, { Type }]) => Type !== 'resolver').map(([id, node]) => stepOf(id, node));
  return (
    <BoxGraph
      label="Discovery chain"
      nodes={[...steps, ...measures.map(nodeOf)]}
      edges={nodes.flatMap(([id, node]) => edgesOf(id, node))}
    />
  );
}

function stepOf(id: string, { Type, Name }: ChainNode): BoxNode {
  const title = Name.replace(/\.default\.default$/, '');
  return { id, title, details: [Type], href: link('config', `service-${Type}`, title) };
}

function nodeOf({ target, healthy, received }: Measure<RoutedTarget>): BoxNode {
  const { id, service, place, peer, datacenter } = target;
  const trouble = troubleIn(received);
  const details = [healthy === undefined ? `in ${place ?? datacenter}` : plural(healthy, 'healthy instance')];
  if (received?.share !== undefined) details.push(`gets ${formatShare(received.share)} of the calls`);
  if (received?.success !== undefined) details.push(`${formatShare(received.success)} succeed`);
  const health = healthy === undefined ? 'plain' : healthy === 0 ? 'bad' : 'good';
  return {
    id: `resolver:${id}`,
    title: targetName(target),
    details,
    tone: trouble === 'none' || health === 'bad' ? health : toneOf(trouble),
    href: peer ? link('peers', peer, service) : linkIn(datacenter, 'services', service),
  };
}

function edgesOf(from: string, node: ChainNode): BoxEdge[] {
  const edge = (position: number, to: string, title: string, detail: string): BoxEdge => ({
    id: `${from} ${position}`,
    from,
    to,
    title,
    details: [detail],
  });
  switch (node.Type) {
    case 'router':
      return node.Routes.map(({ Definition, NextNode }, position) =>
        edge(position, NextNode, describeMatch(Definition.Match?.HTTP), `route ${position + 1}`),
      );
    case 'splitter':
      return node.Splits.map(({ Weight = 0, NextNode }, position) => edge(position, NextNode, formatWeight(Weight), 'weight'));
    case 'resolver':
      return (node.Resolver.Failover?.Targets ?? []).map((target, position) => ({
        ...edge(position, `resolver:${target}`, 'failover', `choice ${position + 1}`),
        tone: 'warn',
      }));
  }
}
