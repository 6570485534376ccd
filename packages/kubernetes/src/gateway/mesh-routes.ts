import { isDeepStrictEqual } from 'node:util';
import type { Steps } from '@lictor/base';
import { inOrderOfRank, isHttpLike, rankedRulesOf } from '@lictor/mesh/internal';
import type { EdgeFilters, EdgeRule } from '@lictor/protocol/internal';
import type { Service } from '../api/resources.ts';
import { type MeshPort, meshPortsOf, UNRESOLVED } from './backends.ts';
import { Problem, unsupported } from './conditions.ts';
import { entryHead, NO_BACKEND, type WantedEntry } from './entries.ts';
import { rankAmong } from './http-matches.ts';
import type { RankedRule } from './http-routes.ts';
import { GATEWAY_GROUP, namespaceOf, type ParentReference, type Route } from './objects.ts';
import { targetOf } from './references.ts';
import type { View } from './view.ts';

// A route whose parent is a Service becomes the service-router of that Service, which the sidecars of its callers follow.

/** One of a route's `parentRefs` that names a Service in the mesh. */
export interface ServiceParent {
  readonly reference: ParentReference;
  readonly field: string;
  readonly service: Service;
  readonly allPorts: readonly MeshPort[];
}

export interface ServiceAttachment extends ServiceParent {
  readonly rules: readonly RankedRule[];
  /** The ports that take the route. There are none exactly when there is a refusal. */
  readonly ports: readonly MeshPort[];
  readonly refusal: Problem | undefined;
  /** The backends that a Gateway could call, and a sidecar cannot. */
  readonly unresolved?: readonly Problem[];
}

const HTTP_PORT = 80;
/** The specification rejects the requests that no route of a port matches. */
const NOT_FOUND = { DirectResponse: { StatusCode: 404 } };

/** Services without pods in the mesh are left out, because another mesh may serve their routes. */
export function serviceParentsOf(view: View, route: Route): ServiceParent[] {
  if (view.settings.connectInject.compatibilityVersion === '0.2') return [];
  return (route.spec.parentRefs ?? []).flatMap((reference, at) => {
    const target = targetOf(reference, { group: GATEWAY_GROUP, kind: 'Gateway', namespace: namespaceOf(route) });
    // Linkerd's manifests call the group `core`.
    const service = target.kind === 'Service' && ['', 'core'].includes(target.group) ? view.objects.Service.get(target) : undefined;
    const allPorts = service === undefined ? [] : meshPortsOf(view, service);
    return service === undefined || allPorts.length === 0 ? [] : { reference, field: `spec.parentRefs[${at}]`, service, allPorts };
  });
}

/** Attaches a route to the ports that it names and that have the protocol of its backends. @param rules undefined for a route of TCP or TLS */
export function attachToService(
  { mesh }: View,
  route: Route,
  parent: ServiceParent,
  rules: readonly RankedRule[] | undefined,
): ServiceAttachment {
  const { reference, field, service, allPorts } = parent;
  const refuse = (refusal: Problem): ServiceAttachment => ({ ...parent, rules: [], ports: [], refusal });
  if (rules === undefined) return refuse(unsupported(field, 'only an HTTPRoute or a GRPCRoute can have a Service as its parent'));
  if (namespaceOf(service) !== namespaceOf(route)) return refuse(unsupported(field, 'a route must be in the namespace of its Service'));
  const lack = rules.map(findGatewayFeature).find(Boolean);
  if (lack !== undefined) return refuse(unsupported(field, `only a Gateway supports ${lack}`));
  const named = allPorts.filter(({ name, port }) => (reference.sectionName ?? name) === name && (reference.port ?? port) === port);
  if (named.length === 0)
    return refuse(new Problem('NoMatchingParent', field, 'the Service has no TCP port with this sectionName and port'));
  const resolved = rules.flatMap(({ action }) => action.Services).filter(({ Name }) => Name !== NO_BACKEND.Name);
  const { backends = [], outside = [] } = Object.groupBy(resolved, ({ Address }) => (Address === '' ? 'backends' : 'outside'));
  const unresolved = outside.map(({ Name }) => new Problem('BackendNotFound', field, `the Service ${Name} has no pods in the mesh`));
  const fits = (protocol: string): boolean => isHttpLike(protocol) && backends.every(({ Name }) => mesh.protocolOf(Name) === protocol);
  const ports = named.filter(({ meshName }) => fits(mesh.protocolOf(meshName)));
  if (ports.length > 0) return { ...parent, rules: rules.map(withinMesh), ports, refusal: undefined, unresolved };
  return refuse(unsupported(field, 'the Service and all backends need the same protocol, of http, http2 and grpc: set appProtocol'));
}

/** A backend that has lost its pods fails its own share, and the other rules go on. */
function withinMesh({ action, ...rule }: RankedRule): RankedRule {
  const Services = action.Services.map((backend) => (backend.Address === '' ? backend : { ...backend, ...UNRESOLVED }));
  return { ...rule, action: { ...action, Services } };
}

function findGatewayFeature({ action: { Filters, Services } }: RankedRule): string | undefined {
  if (Filters.CORS !== undefined || Filters.Mirrors.length > 0) return 'the filters CORS and RequestMirror';
  if (Services.some(({ BackendTLS }) => BackendTLS)) return 'BackendTLSPolicy';
  const hasOwn = Services.some(({ Filters: own }) => own.URLRewrite ?? own.RetryFilter ?? own.TimeoutFilter);
  return hasOwn ? 'filters of a backend other than those for headers' : undefined;
}

/** Returns the router of each service, by its name. @param attachments those of the oldest route first */
export function* routersOf({ mesh }: View, attachments: readonly ServiceAttachment[]): Steps<Map<string, WantedEntry>> {
  const uses = attachments.flatMap((attachment) => attachment.ports.map((port) => ({ ...port, attachment })));
  const routers = new Map<string, WantedEntry>();
  for (const [name, own] of Map.groupBy(uses, ({ meshName }) => meshName)) {
    const ports = own.flatMap(({ attachment }) => attachment.allPorts).filter(({ meshName }) => meshName === name);
    const canFailShare = mesh.protocolOf(name) === NO_BACKEND.Protocol;
    const byPort = [...new Set(ports.map(({ port }) => port))].map((port) => {
      const rules = own.filter((use) => use.port === port).flatMap(({ attachment }) => attachment.rules);
      return { port, routes: routesOf(rules, port, canFailShare) };
    });
    // Ports with one target are one service, so only the host of a request shows which was dialled. A host without a port gets the first.
    const [first, ...others] = byPort.sort((a, b) => Number(b.port === HTTP_PORT) - Number(a.port === HTTP_PORT));
    const different = others.filter(({ routes }) => !isDeepStrictEqual(routes, first?.routes));
    const Routes = [...different.flatMap(({ port, routes }) => routes.map((route) => atPort(route, port))), ...(first?.routes ?? [])];
    const isIncomplete = own.some(({ attachment }) =>
      attachment.rules.some(({ action }) => action.Services.some(({ Name }) => Name === NO_BACKEND.Name)),
    );
    routers.set(name, {
      entry: { ...entryHead('service-router', name, own[0]!.attachment.service), Routes },
      needs: isIncomplete ? [NO_BACKEND] : [],
    });
    yield;
  }
  return routers;
}

interface EntryRoute {
  readonly Match: { readonly HTTP: EdgeRule['Match'] };
  readonly Destination?: object;
}

function routesOf(rules: readonly RankedRule[], port: number, canFailShare: boolean): EntryRoute[] {
  const rest = { Match: { HTTP: { PathPrefix: '/' } } };
  if (rules.length === 0) return [rest];
  const rank = rankAmong(rules);
  const ordered = inOrderOfRank(rankedRulesOf({ Rules: rules.map((rule) => ({ Matches: [rank(rule)], ...rule.action })) }));
  const routes = ordered.map((rule) => ({ Match: { HTTP: rule.Match }, Destination: destinationOf(rule, port, canFailShare) }));
  return [...routes, { ...rest, Destination: NOT_FOUND }];
}

/** @param canFailShare whether the chain has the protocol of the service that stands for missing backends. Otherwise the others get their share */
function destinationOf({ Match, Backends, Redirect }: EdgeRule, port: number, canFailShare: boolean): object {
  const withRewrite = ({ PrefixRewrite, ...filters }: EdgeFilters): object => ({
    ...filters,
    ...(PrefixRewrite && { [Match.PathRegex === undefined ? 'PrefixRewrite' : 'PathRewrite']: PrefixRewrite }),
  });
  if (Redirect !== undefined) {
    const { Scheme, Hostname, Port, StatusCode, ...filters } = Redirect;
    return { ...withRewrite(filters), Redirect: { Scheme, Hostname, Port: Port || (Hostname && !Scheme ? port : 0), StatusCode } };
  }
  const backends = Backends.filter(({ Service }) => canFailShare || Service !== NO_BACKEND.Name);
  if (backends[0] === undefined) return { DirectResponse: { StatusCode: 500 } };
  if (backends.length === 1) return { ...withRewrite(backends[0].Filters), Service: backends[0].Service };
  const { RequestHeaders: _request, ResponseHeaders: _response, ...common } = backends[0].Filters;
  const Splits = backends.map(({ Service, Weight, Filters: { RequestHeaders, ResponseHeaders } }) => ({
    Service,
    Weight,
    RequestHeaders,
    ResponseHeaders,
  }));
  return { ...withRewrite(common), Splits };
}

function atPort({ Match: { HTTP }, ...route }: EntryRoute, port: number): EntryRoute {
  return { ...route, Match: { HTTP: { ...HTTP, Header: [...(HTTP.Header ?? []), { Name: ':authority', Suffix: `:${port}` }] } } };
}
