import { isDeepStrictEqual } from 'node:util';
import { isProblem, Problem, unsupported } from './conditions.ts';
import { findJwtDemand, type GatewayPolicy, JWT_UNSUPPORTED } from './consul-objects.ts';
import type { GatewayEntry } from './entries.ts';
import { EVERY_HOST } from './hostnames.ts';
import { findTlsProblem, resolveCertificate, tlsParametersOf } from './listener-tls.ts';
import { type Gateway, GATEWAY_GROUP, type Listener, namespaceOf } from './objects.ts';
import { describeKind } from './references.ts';
import type { View } from './view.ts';

export type RouteKind = 'HTTPRoute' | 'TCPRoute';

const PROTOCOLS: ReadonlyMap<string, { readonly routeKind: RouteKind; readonly hasTls: boolean }> = new Map([
  ['HTTP', { routeKind: 'HTTPRoute', hasTls: false }],
  ['HTTPS', { routeKind: 'HTTPRoute', hasTls: true }],
  ['TCP', { routeKind: 'TCPRoute', hasTls: false }],
  ['TLS', { routeKind: 'TCPRoute', hasTls: true }],
]);

export interface CheckedListener {
  readonly spec: Listener;
  readonly hostname: string;
  /** The kind of the routes that may attach. It is undefined when the listener allows none that fits its protocol. */
  readonly routeKind: RouteKind | undefined;
  readonly certificates: readonly GatewayEntry[];
  /** Why the listener is not accepted. A conflict is one such reason. */
  readonly refusal: Problem | undefined;
  readonly conflict: Problem | undefined;
  readonly unresolved: readonly Problem[];
  /** Why the listener serves nothing: it is not accepted, or it lacks a certificate. */
  readonly closure: Problem | undefined;
}

/** Checks one listener of a Gateway, whose pods use `reservedPorts` themselves. */
export function checkListener(view: View, gateway: Gateway, spec: Listener, reservedPorts: readonly number[]): CheckedListener {
  const field = `spec.listeners[${gateway.spec.listeners.indexOf(spec)}]`;
  const protocol = PROTOCOLS.get(spec.protocol);
  const rivals = gateway.spec.listeners.filter((other) => other !== spec && other.port === spec.port && PROTOCOLS.has(other.protocol));
  const conflict = protocol && findConflict(spec, rivals, field);
  const refusal =
    findUnsupported(spec, reservedPorts, field) ??
    conflict ??
    findOtherOptions(spec, gateway, field) ??
    findPolicyDemand(view, gateway, spec, field);

  const references = protocol?.hasTls ? (spec.tls?.certificateRefs ?? []) : [];
  const resolved = references.map((each, at) =>
    resolveCertificate(view, namespaceOf(gateway), each, `${field}.tls.certificateRefs[${at}]`),
  );
  const kinds = spec.allowedRoutes?.kinds ?? [];
  const wrongKinds = kinds.flatMap(({ group = GATEWAY_GROUP, kind }, at) => {
    const explanation = `a listener with the protocol ${spec.protocol} cannot take a ${describeKind({ group, kind })}`;
    const fits = group === GATEWAY_GROUP && kind === protocol?.routeKind;
    return fits ? [] : new Problem('InvalidRouteKinds', `${field}.allowedRoutes.kinds[${at}]`, explanation);
  });
  return {
    spec,
    hostname: spec.hostname ?? EVERY_HOST,
    routeKind: kinds.length > 0 && wrongKinds.length === kinds.length ? undefined : protocol?.routeKind,
    certificates: resolved.filter((each): each is GatewayEntry => !isProblem(each)),
    refusal,
    conflict,
    unresolved: [...resolved.filter(isProblem), ...wrongKinds],
    closure: refusal ?? resolved.find(isProblem),
  };
}

export function isHttp({ protocol }: Listener): boolean {
  return PROTOCOLS.get(protocol)?.routeKind === 'HTTPRoute';
}

/** Returns a problem when a policy names something other than a Gateway of its own namespace. */
export function findForeignTarget(policy: GatewayPolicy): Problem | undefined {
  const { kind, namespace } = policy.spec?.targetRef ?? {};
  const isOwn = kind === 'Gateway' && (!namespace || namespace === namespaceOf(policy));
  return isOwn ? undefined : new Problem('Invalid', 'spec.targetRef', 'the target must be a Gateway in the namespace of the policy');
}

function findUnsupported(spec: Listener, reservedPorts: readonly number[], field: string): Problem | undefined {
  const protocol = PROTOCOLS.get(spec.protocol);
  if (protocol === undefined)
    return new Problem('UnsupportedProtocol', `${field}.protocol`, `the protocols are ${[...PROTOCOLS.keys()].join(', ')}`);
  if (reservedPorts.includes(spec.port))
    return new Problem('PortUnavailable', `${field}.port`, `the pod uses the port ${spec.port} itself`);
  if (!isHttp(spec) && spec.hostname !== undefined) return unsupported(`${field}.hostname`, 'only HTTP and HTTPS are routed by hostname');
  return protocol.hasTls ? findTlsProblem(spec, field) : undefined;
}

/** The specification lets none of the listeners in a conflict win. */
function findConflict(spec: Listener, rivals: readonly Listener[], field: string): Problem | undefined {
  const stranger = rivals.find(({ protocol }) => protocol !== spec.protocol);
  if (stranger !== undefined)
    return new Problem('ProtocolConflict', `${field}.protocol`, `the listener ${stranger.name} uses the port for ${stranger.protocol}`);
  const twin = rivals.find(({ hostname }) => hostname === spec.hostname);
  return twin && new Problem('HostnameConflict', `${field}.hostname`, `the listener ${twin.name} has the same port and hostname`);
}

/** A port has one set of TLS parameters. */
function findOtherOptions(spec: Listener, gateway: Gateway, field: string): Problem | undefined {
  const first = gateway.spec.listeners.find(({ port, protocol }) => port === spec.port && protocol === spec.protocol) ?? spec;
  if (isDeepStrictEqual(tlsParametersOf(spec), tlsParametersOf(first))) return undefined;
  return unsupported(`${field}.tls.options`, `must equal those of the listener ${first.name}, which has the same port`);
}

function findPolicyDemand({ objects }: View, gateway: Gateway, spec: Listener, field: string): Problem | undefined {
  const policy = objects.GatewayPolicy.list(namespaceOf(gateway)).find((each) => {
    const { name, sectionName = spec.name } = each.spec?.targetRef ?? {};
    return name === gateway.metadata.name && sectionName === spec.name && !findForeignTarget(each) && findJwtDemand(each);
  });
  return policy && unsupported(field, `the GatewayPolicy ${policy.metadata.name} applies, and ${JWT_UNSUPPORTED}`);
}
