import { printable } from '@lictor/base';
import {
  type CanonicalRequest,
  compareIntentions,
  compileRouteMatch,
  type Decision,
  describeRule,
  evaluateIntention,
  parseRequestSketch,
  type RequestSketch,
  ruleIdOf,
} from '@lictor/mesh/internal';
import { type DiscoveryChain, type Intention, isSameName, WILDCARD } from '@lictor/protocol/internal';
import { ApiError, type LictorClient, type QueryOptions } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, EXIT, withErrorPrefix } from '../../framework/command.ts';
import { formatFlag, listFlag, stringFlag } from '../../framework/flags.ts';
import { consistencyOf, serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import { print } from '../../framework/io.ts';
import { columnize } from '../../text/columns.ts';
import { callerName, formatIntention } from './shared.ts';

interface Explanation {
  readonly decision: Decision;
  /** All intentions that apply to the pair, with the deciding one first. */
  readonly candidates: readonly Intention[];
  /** True when the deciding rule depends on a request, and none was given. */
  readonly dependsOnRequest: boolean;
}

/** One path through a discovery chain, from its start to a target. */
export interface ChainPath {
  /** The position of the route in the router, `default` for the catch-all route, or empty without a router. */
  readonly Route: string;
  readonly Percent: number;
  readonly Target: string;
  readonly Service: string;
  readonly Failover: readonly string[];
}

export const command = defineApiCommand({
  usage: `
Usage: {program} intention explain [options] SRC DST

  Shows which rule decides whether SRC may connect to DST, and which other
  intentions apply. The proxies evaluate the rules in the same way. With
  -method, -path or -header, the command explains the decision for one HTTP
  request. The exit code is 0 for allowed, 1 for denied, and 2 if the decision
  is unknown.

      $ {program} intention explain web db
      $ {program} intention explain -method GET -path /admin -header "x-role: ops" web api
`,
  flags: {
    ...serverFlags,
    ...tenancyFlags,
    method: stringFlag('Set the method of the request. Default: GET, if -path or -header is given.'),
    path: stringFlag('Set the path of the request. Default: /, if -method or -header is given.'),
    header: listFlag('Add a header to the request, as "name: value". May be given more than once.'),
    format: formatFlag,
  },
  usageExitCode: EXIT.other,
  run: async ({ flags, args, io, client }) => {
    const [source, destination] = args;
    if (source === undefined || destination === undefined || args.length !== 2) {
      throw new CommandFailure('Error: command requires exactly two arguments: src and dst', EXIT.other);
    }
    if (flags.format !== 'pretty' && flags.format !== 'json') throw new CommandFailure(`Unknown format: ${flags.format}`, EXIT.other);
    const sketch = { method: flags.method, path: flags.path, header: flags.header };
    const request = parseRequestSketch(sketch);
    if (typeof request === 'string') throw new CommandFailure(`Error: ${request}`, EXIT.other);
    const connected = client();
    const { value: intentions } = await withErrorPrefix(
      'Error matching the connection',
      () => connected.connect.matchIntentions('destination', destination, consistencyOf(flags)),
      EXIT.other,
    );
    const agentDecision = await withErrorPrefix(
      'Error explaining the connection',
      () => askAgent(connected, source, destination, { ...consistencyOf(flags), ...sketch }),
      EXIT.other,
    );
    const explanation = await explain(connected, source, destination, intentions, request, agentDecision);
    // Errors are ignored, because reading the discovery chain needs another permission, and the verdict does not depend on the chain.
    const chain = (await connected.config.discoveryChain(destination, consistencyOf(flags)).catch(() => undefined))?.value;
    const chainPaths =
      chain === undefined || chain.Default === true ? [] : pathsThrough(chain, request && withSentPath(request, flags.path));
    print(io, flags.format === 'json' ? formatJson(explanation, chainPaths) : formatPretty(explanation));
    if (flags.format === 'pretty' && chainPaths.length > 0) print(io, `\n${formatChainPaths(chainPaths, destination)}`);
    return explanation.decision.verdict === 'allow' ? EXIT.ok : EXIT.failure;
  },
});

/**
 * Returns the agent's own decision. The result is undefined with Consul, which reads `explain` as an intention's ID, and with older Lictor
 * agents, which explain neither requests nor audit mode.
 */
async function askAgent(
  { connect }: LictorClient,
  source: string,
  destination: string,
  options: QueryOptions & RequestSketch,
): Promise<Decision | undefined> {
  try {
    const decision = await connect.explainIntention(source, destination, options);
    return decision.defaultVerdict === undefined ? undefined : decision;
  } catch (error) {
    if (error instanceof ApiError && (error.status === 404 || error.body.includes('UUID'))) return undefined;
    throw error;
  }
}

async function explain(
  { connect }: LictorClient,
  source: string,
  destination: string,
  found: readonly Intention[],
  request: CanonicalRequest | undefined,
  agentDecision: Decision | undefined,
): Promise<Explanation> {
  const intentions = found.map((intention) => ({ ...intention, ID: intention.ID ?? '' }));
  const { name, peer = '' } = agentDecision?.source ?? { name: source };
  const candidates = intentions
    .filter(({ SourceName, SourcePeer = '' }) => SourcePeer === peer && (SourceName === WILDCARD || isSameName(SourceName, name)))
    .sort(compareIntentions);
  const question = { source: { name: source }, destination, intentions, ...(request === undefined ? {} : { request }) };
  // The agent's answer shows the default policy when no rule decides. When a rule decides, the default only matters if none of its
  // permissions match.
  const defaultAllows =
    agentDecision === undefined && candidates.length === 0
      ? await withErrorPrefix(
          'Error checking the connection',
          async () => (await connect.intentionCheck(source, destination)).Allowed,
          EXIT.other,
        )
      : false;
  const decision = agentDecision ?? evaluateIntention({ ...question, defaultVerdict: defaultAllows ? 'allow' : 'deny' });
  // Intentions whose names differ only in case have equal precedence, so the one that has decided is moved to the front.
  const isDecisive = (intention: Intention): number => Number(ruleIdOf(intention) === decision.ruleId);
  candidates.sort((a, b) => isDecisive(b) - isDecisive(a));
  return { decision, candidates, dependsOnRequest: decision.layer === 'L7' && request === undefined };
}

function formatPretty({ decision, candidates, dependsOnRequest }: Explanation): string {
  const rule = describeRule({ Rule: decision.ruleId, Reason: decision.reason }, '=>');
  const description = candidates.find((intention) => ruleIdOf(intention) === decision.ruleId)?.Description;
  const rows = [
    ['Source:', callerName(decision.source.name, decision.source.peer)],
    ['Destination:', decision.destination],
    ['Verdict:', dependsOnRequest ? 'depends on the request (give -method and -path)' : decision.verdict],
    ...(decision.shadowVerdict === undefined || dependsOnRequest
      ? []
      : [['Enforced:', `${decision.shadowVerdict}, once audit mode is off`]]),
    ['Layer:', decision.layer],
    ...(decision.ruleId === undefined ? [] : [['Rule:', `${rule} (precedence ${decision.precedence ?? 0})`]]),
    ...(description ? [['Description:', printable(description)]] : []),
    ...(decision.permissionIndex === undefined ? [] : [['Permission:', String(decision.permissionIndex + 1)]]),
    ['Reason:', decision.reason],
  ];
  const considered = candidates.map((intention) => [
    roleOf(intention, decision),
    formatIntention(intention),
    `precedence ${intention.Precedence}`,
  ]);
  const list =
    considered.length === 0
      ? 'No intention applies. The default policy decides.'
      : `Intentions that apply:\n${indent(columnize(considered))}`;
  return `${columnize(rows)}\n\n${list}`;
}

function roleOf(intention: Intention, { ruleId, shadowVerdict }: Decision): string {
  if (ruleIdOf(intention) === ruleId) return shadowVerdict === undefined ? 'decides' : 'would deny';
  return intention.Audit ? 'not enforced' : 'shadowed';
}

function indent(table: string): string {
  return table.replaceAll(/^/gm, '  ');
}

function formatJson({ decision, candidates, dependsOnRequest }: Explanation, chainPaths: readonly ChainPath[]): string {
  const view = {
    Source: decision.source.name,
    Destination: decision.destination,
    Verdict: decision.verdict,
    ...(decision.shadowVerdict !== undefined && { ShadowVerdict: decision.shadowVerdict }),
    DependsOnRequest: dependsOnRequest,
    Layer: decision.layer,
    Rule: decision.ruleId ?? null,
    Precedence: decision.precedence ?? null,
    PermissionIndex: decision.permissionIndex ?? null,
    Reason: decision.reason,
    Considered: candidates.map((intention) => ({
      Rule: ruleIdOf(intention),
      Precedence: intention.Precedence,
      Intention: formatIntention(intention),
    })),
    ...(chainPaths.length > 0 && { Chain: chainPaths }),
  };
  return JSON.stringify(view, undefined, '    ');
}

/** Restores the path as the caller sends it. Intentions match its canonical form, but a router matches the original. */
function withSentPath(request: CanonicalRequest, target: string | undefined): CanonicalRequest {
  const [path = ''] = target?.startsWith('/') === true ? target.split('?', 1) : [request.path];
  return { ...request, path, pathReadings: [path] };
}

/** Returns the paths that a request can take through the chain, or without a request the paths of all routes. */
function pathsThrough(chain: DiscoveryChain, request: CanonicalRequest | undefined): readonly ChainPath[] {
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

function formatChainPaths(chainPaths: readonly ChainPath[], destination: string): string {
  const rows = chainPaths.map(({ Route, Percent, Target, Failover }) => [
    ...(Route === '' ? [] : [`route ${Route}`]),
    `${Percent}%`,
    [Target, ...Failover].join(', or else '),
  ]);
  const others = [...new Set(chainPaths.map(({ Service }) => Service))].filter((service) => !isSameName(service, destination));
  const note = others.length === 0 ? '' : `\nWhat goes to ${others.join(' or ')} is decided by the intentions of that service instead.`;
  return `The discovery chain of ${destination} leads to:\n${columnize(rows).replaceAll(/^/gm, '  ')}${note}`;
}
