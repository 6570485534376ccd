import { isDeepStrictEqual } from 'node:util';
import { isProblem, Problem, unsupported } from './conditions.ts';
import { findJwtDemand, type GatewayPolicy, JWT_UNSUPPORTED } from './consul-objects.ts';
import type { GatewayEntry } from './entries.ts';
import { EVERY_HOST } from './hostnames.ts';
import { findTlsProblem, NO_CLIENT_CAS, resolveCertificate, resolveClientCas, tlsParametersOf } from './listener-tls.ts';
import { type Gateway, GATEWAY_GROUP, type Listener, type ListenerSet, namespaceOf, type RouteKind } from './objects.ts';
import { describeKind } from './references.ts';
import type { View } from './view.ts';

const PROTOCOLS: ReadonlyMap<string, readonly RouteKind[]> = new Map([
  ['HTTP', ['HTTPRoute', 'GRPCRoute']],
  ['HTTPS', ['HTTPRoute', 'GRPCRoute']],
  ['TCP', ['TCPRoute']],
  ['TLS', ['TLSRoute', 'TCPRoute']],
]);

export interface ListenerPlace {
  readonly gateway: Gateway;
  /** It is absent for a listener of the Gateway itself. */
  readonly set?: ListenerSet;
  /** The listeners with which this one must not conflict. */
  readonly rivals: readonly Listener[];
  /** The ports that the Gateway's pods use themselves. */
  readonly reservedPorts: readonly number[];
}

export interface CheckedListener {
  readonly spec: Listener;
  readonly hostname: string;
  readonly isOfSet: boolean;
  /** The kinds of the routes that may attach. */
  readonly routeKinds: readonly RouteKind[];
  readonly certificates: readonly GatewayEntry[];
  /** The CAs of which one must have signed a client's certificate, or the empty text. */
  readonly clientCa: string;
  /** Why the listener is not accepted. A conflict is one such reason. */
  readonly refusal: Problem | undefined;
  readonly conflict: Problem | undefined;
  readonly unresolved: readonly Problem[];
  /** Why the listener serves nothing: it is not accepted, or it lacks a certificate. */
  readonly closedReason: Problem | undefined;
}

export function checkListener(view: View, spec: Listener, { gateway, set, rivals, reservedPorts }: ListenerPlace): CheckedListener {
  const field = `spec.listeners[${(set ?? gateway).spec.listeners.indexOf(spec)}]`;
  const neighbours = rivals.filter((other) => other !== spec && other.port === spec.port && PROTOCOLS.has(other.protocol));
  const conflict = PROTOCOLS.has(spec.protocol) ? findConflict(spec, neighbours, field) : undefined;
  const clientCas = terminatesTls(spec) ? resolveClientCas(view, gateway, spec.port) : NO_CLIENT_CAS;
  const refusal =
    findUnsupported(spec, reservedPorts, field) ??
    conflict ??
    (set === undefined && sharesTls(view, spec) ? findOtherOptions(spec, gateway, field) : undefined) ??
    findPolicyDemand(view, gateway, spec, field) ??
    [clientCas.pem].find(isProblem);

  const from = { kind: set === undefined ? 'Gateway' : 'ListenerSet', namespace: namespaceOf(set ?? gateway) } as const;
  const references = terminatesTls(spec) ? (spec.tls?.certificateRefs ?? []) : [];
  const resolved = references.map((each, at) => resolveCertificate(view, from, each, `${field}.tls.certificateRefs[${at}]`));
  const possible: readonly RouteKind[] = hasTls(spec) && !terminatesTls(spec) ? ['TLSRoute'] : (PROTOCOLS.get(spec.protocol) ?? []);
  const kinds = spec.allowedRoutes?.kinds ?? [];
  const wrongKinds = kinds.flatMap(({ group = GATEWAY_GROUP, kind }, at) => {
    const explanation = `a listener with the protocol ${spec.protocol} cannot take a ${describeKind({ group, kind })}`;
    const fits = group === GATEWAY_GROUP && possible.some((each) => each === kind);
    return fits ? [] : new Problem('InvalidRouteKinds', `${field}.allowedRoutes.kinds[${at}]`, explanation);
  });
  return {
    spec,
    hostname: spec.hostname ?? EVERY_HOST,
    isOfSet: set !== undefined,
    routeKinds: possible.filter(
      (each) => kinds.length === 0 || kinds.some(({ group = GATEWAY_GROUP, kind }) => group === GATEWAY_GROUP && kind === each),
    ),
    certificates: resolved.filter((each): each is GatewayEntry => !isProblem(each)),
    clientCa: isProblem(clientCas.pem) ? '' : clientCas.pem,
    refusal,
    conflict,
    unresolved: [...resolved.filter(isProblem), ...clientCas.unresolved, ...wrongKinds],
    closedReason: refusal ?? resolved.find(isProblem),
  };
}

export function isHttp({ protocol }: Listener): boolean {
  return protocol === 'HTTP' || protocol === 'HTTPS';
}

export function hasTls({ protocol }: Listener): boolean {
  return protocol === 'HTTPS' || protocol === 'TLS';
}

export function terminatesTls({ protocol, tls }: Listener): boolean {
  return protocol === 'HTTPS' || (protocol === 'TLS' && tls?.mode !== 'Passthrough');
}

/** In a release of 0.2 the HTTPS listeners of a port share their certificates and options, and serve a client with any server name. */
export function sharesTls({ settings }: View, { protocol }: Listener): boolean {
  return settings.connectInject.compatibilityVersion === '0.2' && protocol === 'HTTPS';
}

/** Returns a problem when a policy names something other than a Gateway of its own namespace. */
export function findForeignTarget(policy: GatewayPolicy): Problem | undefined {
  const { kind, namespace } = policy.spec?.targetRef ?? {};
  const isOwn = (!kind || kind === 'Gateway') && (!namespace || namespace === namespaceOf(policy));
  return isOwn ? undefined : new Problem('Invalid', 'spec.targetRef', 'the target must be a Gateway in the namespace of the policy');
}

function findUnsupported(spec: Listener, reservedPorts: readonly number[], field: string): Problem | undefined {
  if (!PROTOCOLS.has(spec.protocol))
    return new Problem('UnsupportedProtocol', `${field}.protocol`, `the protocols are ${[...PROTOCOLS.keys()].join(', ')}`);
  if (reservedPorts.includes(spec.port))
    return new Problem('PortUnavailable', `${field}.port`, `the pod uses the port ${spec.port} itself`);
  if (spec.protocol === 'TCP' && spec.hostname !== undefined) return unsupported(`${field}.hostname`, 'a TCP connection has no hostname');
  return terminatesTls(spec) ? findTlsProblem(spec, field) : undefined;
}

/** HTTPS and TLS can share a port, because the server name tells their connections apart. */
function findConflict(spec: Listener, rivals: readonly Listener[], field: string): Problem | undefined {
  const stranger = rivals.find((other) => other.protocol !== spec.protocol && !(hasTls(other) && hasTls(spec)));
  if (stranger !== undefined)
    return new Problem('ProtocolConflict', `${field}.protocol`, `the listener ${stranger.name} uses the port for ${stranger.protocol}`);
  const twin = rivals.find(({ hostname }) => hostname === spec.hostname);
  return twin && new Problem('HostnameConflict', `${field}.hostname`, `the listener ${twin.name} has the same port and hostname`);
}

function findOtherOptions(spec: Listener, gateway: Gateway, field: string): Problem | undefined {
  const first = gateway.spec.listeners.find(({ port, protocol }) => port === spec.port && protocol === spec.protocol) ?? spec;
  if (isDeepStrictEqual(tlsParametersOf(spec), tlsParametersOf(first))) return undefined;
  return unsupported(`${field}.tls.options`, `must equal those of the listener ${first.name}, which has the same port`);
}

function findPolicyDemand({ objects }: View, gateway: Gateway, spec: Listener, field: string): Problem | undefined {
  const policy = objects.GatewayPolicy.list(namespaceOf(gateway)).find((each) => {
    const { name, sectionName } = each.spec?.targetRef ?? {};
    const isTarget = name === gateway.metadata.name && (!sectionName || sectionName === spec.name);
    return isTarget && !findForeignTarget(each) && findJwtDemand(each);
  });
  return policy && unsupported(field, `the GatewayPolicy ${policy.metadata.name} applies, and ${JWT_UNSUPPORTED}`);
}
