import { memoised } from '@lictor/base';
import { findRegexSyntaxError, type Warn } from '@lictor/mesh/internal';
import type { DiscoveryChain, ServiceRoute } from '@lictor/protocol/internal';
import { fitsHeader } from '../routes.ts';

const MAX_PARAMETER_BYTES = 1024;

const problemsOf = memoised(({ Match, Destination }: ServiceRoute): readonly string[] => {
  const { PathRegex, Header = [], QueryParam = [] } = Match?.HTTP ?? {};
  if (!Header.every(({ Name }) => fitsHeader(Name))) return ['the name of a header has a line break or is too long'];
  if (QueryParam.some(({ Name }) => Buffer.byteLength(Name) > MAX_PARAMETER_BYTES)) return ['the name of a query parameter is too long'];
  if (!fitsHeader(Destination?.PrefixRewrite ?? '')) return ['PrefixRewrite has a line break or is too long'];
  return [{ Regex: PathRegex }, ...Header, ...QueryParam].flatMap(({ Regex }) => (Regex && findRegexSyntaxError(Regex)) || []);
});

/** Leaves out the routes that Envoy would reject, because it would reject the routes of all other services of the listener with them. */
export function withUsableRoutes(chain: DiscoveryChain, warn: Warn): DiscoveryChain {
  const start = chain.Nodes[chain.StartNode];
  if (start?.Type !== 'router') return chain;
  const Routes = start.Routes.filter(({ Definition }, position) => {
    const [problem] = problemsOf(Definition);
    if (problem !== undefined) warn(`service-router/${chain.ServiceName}: Routes[${position}] is skipped: ${problem}`);
    return problem === undefined;
  });
  return { ...chain, Nodes: { ...chain.Nodes, [chain.StartNode]: { ...start, Routes } } };
}
