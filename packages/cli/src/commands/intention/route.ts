import { type CanonicalRequest, compileRouteMatch } from '@lictor/mesh/internal';
import { type DiscoveryChain, isSameName } from '@lictor/protocol/internal';
import { columnize } from '../../text/columns.ts';

/** One path through a discovery chain, from its start to a target. */
export interface ChainPath {
  /** The position of the route in the router, `default` for the catch-all route, or empty without a router. */
  readonly Route: string;
  readonly Percent: number;
  readonly Target: string;
  readonly Service: string;
  readonly Failover: readonly string[];
}

/** Restores the path as the caller sends it. Intentions match its canonical form, but a router matches the original. */
export function withSentPath(request: CanonicalRequest, target: string | undefined): CanonicalRequest {
  const [path = ''] = target?.startsWith('/') === true ? target.split('?', 1) : [request.path];
  return { ...request, path, pathReadings: [path] };
}

/** Returns the paths that a request can take through the chain, or without a request the paths of all routes. */
export function pathsThrough(chain: DiscoveryChain, request: CanonicalRequest | undefined): readonly ChainPath[] {
  const follow = (key: string, Route: string, Percent: number): ChainPath[] => {
    const node = chain.Nodes[key];
    if (node === undefined) return [];
    if (node.Type === 'splitter') return node.Splits.flatMap(({ NextNode, Weight = 0 }) => follow(NextNode, Route, Weight));
    if (node.Type === 'resolver') {
      const { Target, Failover } = node.Resolver;
      return [{ Route, Percent, Target, Service: chain.Targets[Target]?.Service ?? '', Failover: Failover?.Targets ?? [] }];
    }
    const taken = request && node.Routes.find(({ Definition }) => compileRouteMatch(Definition.Match?.HTTP)(request));
    return node.Routes.flatMap((route, position) => {
      if (taken !== undefined && taken !== route) return [];
      const name = route === node.Routes.at(-1) ? 'default' : String(position);
      const { Redirect, DirectResponse: answer = Redirect } = route.Definition.Destination ?? {};
      if (answer === undefined) return follow(route.NextNode, name, 100);
      return { Route: name, Percent, Target: `the status ${answer.StatusCode ?? 302}`, Service: chain.ServiceName, Failover: [] };
    });
  };
  return follow(chain.StartNode, '', 100);
}

export function formatChainPaths(chainPaths: readonly ChainPath[], destination: string): string {
  const rows = chainPaths.map(({ Route, Percent, Target, Failover }) => [
    ...(Route === '' ? [] : [`route ${Route}`]),
    `${Percent}%`,
    [Target, ...Failover].join(', or else '),
  ]);
  const others = [...new Set(chainPaths.map(({ Service }) => Service))].filter((service) => !isSameName(service, destination));
  const note = others.length === 0 ? '' : `\nWhat goes to ${others.join(' or ')} is decided by the intentions of that service instead.`;
  return `The discovery chain of ${destination} leads to:\n${columnize(rows).replaceAll(/^/gm, '  ')}${note}`;
}
