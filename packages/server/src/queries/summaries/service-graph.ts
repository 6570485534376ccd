import { flatMapInSteps, type Steps } from '@lictor/base';
import type { Decision } from '@lictor/mesh/internal';
import { type DeclaredUpstream, foldName, type GraphedService } from '@lictor/protocol/internal';
import { meshServiceOf, servicesTable } from '../../state/tables/services.ts';
import type { StateReader } from '../../state/types.ts';
import { isHidden, type ReadContext } from '../acl.ts';
import { type IntentionRules, visitDeclaredCalls } from '../declared-upstreams.ts';

/** The keys of an instance's metadata that name its namespace. The controller for Kubernetes writes the first. */
const NAMESPACE_KEYS = ['k8s-namespace', 'namespace'];

/** The declared upstreams of the whole datacenter, as far as the caller may read both of their ends. */
export function* findServiceGraph(reader: StateReader, rules: IntentionRules, context: ReadContext): Steps<GraphedService[]> {
  // Several upstreams of a service may lead to one destination.
  const upstreams = new Map<string, Map<string, DeclaredUpstream>>();
  yield* visitDeclaredCalls(reader, rules, ({ source, destination: Name, decision }) => {
    if (isHidden(context, 'service', source) || isHidden(context, 'service', Name)) return;
    const upstream = { Name, ...(context.authorizer.allows('intention', Name, 'read') && { Verdict: verdictOf(decision) }) };
    upstreams.set(source, (upstreams.get(source) ?? new Map<string, DeclaredUpstream>()).set(foldName(Name), upstream));
  });
  const namespaces = yield* findNamespaces(reader, context);
  return yield* flatMapInSteps([...new Set([...upstreams.keys(), ...namespaces.keys()])], (Name) => {
    const Namespace = namespaces.get(Name);
    return [{ Name, ...(Namespace !== undefined && { Namespace }), Upstreams: [...(upstreams.get(Name)?.values() ?? [])] }];
  });
}

function verdictOf({ verdict, shadowVerdict, layer }: Decision): NonNullable<DeclaredUpstream['Verdict']> {
  if (layer === 'L7') return 'permissions';
  if (shadowVerdict === 'deny') return 'audited';
  return verdict === 'allow' ? 'allowed' : 'denied';
}

/** A service whose instances disagree gets the namespace of the first. */
function* findNamespaces(reader: StateReader, context: ReadContext): Steps<ReadonlyMap<string, string>> {
  const namespaces = new Map<string, string>();
  for (const row of reader.scan(servicesTable)) {
    yield;
    const service = meshServiceOf(row) || row.Service;
    const namespace = NAMESPACE_KEYS.map((key) => row.Meta?.[key]).find(Boolean);
    if (namespace === undefined || namespaces.has(service)) continue;
    const isReadable = !isHidden(context, 'node', row.Node) && ![service, row.Service].some((name) => isHidden(context, 'service', name));
    if (isReadable) namespaces.set(service, namespace);
  }
  return namespaces;
}
