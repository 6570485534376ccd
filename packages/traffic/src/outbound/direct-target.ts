import { readUpstreamSettings } from '@lictor/mesh/internal';
import type { ChainLoadBalancer, MeshEndpoint, UpstreamSnapshot } from '@lictor/protocol/internal';
import type { HttpHandler } from '../http/exchange.ts';
import type { Refusal } from '../relay/end.ts';
import type { Cluster, ClusterDeps } from './cluster.ts';
import { Clusters } from './clusters.ts';
import { type CancelDial, dialCluster, type Dialed, type Dialer } from './dial-cluster.ts';
import { forwardTo } from './forward.ts';
import { hashLayer } from './hash-request.ts';
import { noChain } from './layers.ts';
import { compileRetryPolicy } from './retry-policy.ts';

/** A list of endpoints for which the control plane has compiled no discovery chain. */
export interface EndpointList {
  readonly name: string;
  readonly protocol: string;
  readonly endpoints: readonly MeshEndpoint[];
  readonly connectTimeoutMs: number;
  readonly balancer?: ChainLoadBalancer | undefined;
}

const NODE = 'resolver';
const NO_ORIGIN = { Datacenter: '', Locality: null };
const UNLIMITED = { maxConnections: Infinity, maxPendingRequests: Infinity, maxConcurrentRequests: Infinity };

/**
 * The instances behind a mesh or terminating gateway. They get the same balancing, retries and ejection as the instances of an upstream.
 */
export class DirectTarget {
  readonly #deps: ClusterDeps;
  readonly #clusters: Clusters;
  /**
   * The endpoints that are not applied yet. A gateway can have thousands of targets, of which few are in use, so a target's hosts are
   * created at its first call.
   */
  #pending: EndpointList | undefined;
  #handler = noChain;

  constructor(deps: ClusterDeps) {
    this.#deps = deps;
    this.#clusters = new Clusters(deps);
  }

  update(list: EndpointList): void {
    this.#pending = list;
    if (this.#clusters.byNode.size > 0) this.#cluster();
  }

  dial<T>(dialer: Dialer<T>, done: (outcome: Dialed<T> | Refusal) => void): CancelDial {
    return dialCluster(this.#cluster(), dialer, done);
  }

  /** Sends each request to the instance that the balancer picks for it. The caller applies routes and their timeouts. */
  readonly handle: HttpHandler = (request, response) => {
    this.#cluster();
    return this.#handler(request, response);
  };

  /** Retires the present connections, so that later requests get new ones. */
  retire(): void {
    for (const host of this.#clusters.hosts.values()) host.retire();
  }

  /** Closes the connections as their requests end. */
  drain(): void {
    for (const host of this.#clusters.hosts.values()) host.drain();
  }

  #cluster(): Cluster | undefined {
    const list = this.#pending;
    if (list === undefined) return this.#clusters.byNode.get(NODE);
    this.#pending = undefined;
    const { random, logger } = this.#deps;
    const warn = (problem: string): void => logger.debug('ignoring a setting', { target: list.name, problem });
    const snapshot = upstreamOf(list);
    // The gateway's listener limits the connections of all targets together.
    this.#clusters.update(snapshot, { ...readUpstreamSettings(snapshot, warn), limits: UNLIMITED }, NO_ORIGIN);
    const cluster = this.#clusters.byNode.get(NODE);
    const forward = cluster === undefined ? noChain : forwardTo(cluster, compileRetryPolicy());
    this.#handler = hashLayer(list.balancer, random, warn)?.(forward) ?? forward;
    return cluster;
  }
}

/** Describes the endpoints as an upstream whose chain has one resolver and one target. */
export function upstreamOf({ name, protocol, endpoints, connectTimeoutMs, balancer }: EndpointList): UpstreamSnapshot {
  const ConnectTimeout = `${connectTimeoutMs}ms`;
  const place = { Namespace: 'default', Partition: 'default' };
  const Resolver = { ConnectTimeout, Target: name, Default: true };
  return {
    Chain: {
      ...place,
      ServiceName: name,
      Datacenter: '',
      Protocol: protocol,
      StartNode: NODE,
      Nodes: { [NODE]: { Type: 'resolver', Name: name, Resolver, ...(balancer && { LoadBalancer: balancer }) } },
      Targets: { [name]: { ...place, ID: name, Service: name, ConnectTimeout, MeshGateway: {}, Subset: {}, TransparentProxy: {} } },
      AutoVirtualIPs: null,
      ManualVirtualIPs: null,
    },
    Endpoints: { [name]: endpoints },
    Config: {},
    Mirror: '',
    Error: '',
  };
}
