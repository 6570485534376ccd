import {
  DEFAULT_BACK_OFF_MS,
  type ExtensionGrpcService,
  type ExtensionRetries,
  type ExtensionTarget,
  parseLocalUri,
  usesHttp2,
} from '@lictor/mesh/internal';
import { isSameName } from '@lictor/protocol/internal';
import { type ProtoMessage, protoDuration, socketAddress } from '../proto/index.ts';
import { addFixedCluster, protocolOptions } from '../resources/clusters.ts';
import { maybeDuration, type ResourceSet } from '../resources/resource-set.ts';
import { EnvoyUpstream } from '../resources/upstream.ts';
import type { ExtensionContext } from './context.ts';

/** The upstreams that lead to a service, in any datacenter. A peer's service with the same name is another one. */
export function upstreamsNamed(set: ResourceSet, service: string): readonly EnvoyUpstream[] {
  return Object.entries(set.snapshot.Upstreams)
    .filter(([id, { Chain }]) => !id.startsWith('query/') && isSameName(Chain.ServiceName, service))
    .map(([id, snapshot]) => new EnvoyUpstream(set, id, snapshot))
    .filter(({ isImported }) => !isImported);
}

export function addServiceCluster({ added }: ExtensionContext, service: string, protocol: 'http' | 'grpc'): string {
  const [upstream] = upstreamsNamed(added, service);
  if (upstream === undefined) throw new Error(`the service ${JSON.stringify(service)} is not an upstream of this proxy`);
  if (protocol === 'grpc' && !usesHttp2(upstream.chain.Protocol))
    throw new Error(`the service ${JSON.stringify(service)} needs the protocol grpc`);
  return upstream.addCluster();
}

/** @param localName names the cluster of a URI. When an extension is used several times, the further clusters get numbers. */
export function addExtensionCluster(
  context: ExtensionContext,
  target: ExtensionTarget,
  localName: string,
  protocol: 'http' | 'grpc',
): string {
  const local = parseLocalUri(target.URI);
  if (local === undefined) return addServiceCluster(context, target.Service.Name, protocol);
  const earlier = context.resources.clusters.filter(({ name }) => name?.startsWith(localName)).length;
  return addFixedCluster(context.added, earlier === 0 ? localName : `${localName}_${earlier + 1}`, socketAddress(local.host, local.port), {
    connect_timeout: maybeDuration(target.Timeout || undefined),
    ...protocolOptions(protocol),
  });
}

export function addGrpcTarget(
  context: ExtensionContext,
  { Target, Authority, InitialMetadata }: ExtensionGrpcService,
  localName: string,
): ProtoMessage<'envoy.config.core.v3.GrpcService'> {
  return {
    envoy_grpc: { cluster_name: addExtensionCluster(context, Target, localName, 'grpc'), authority: Authority },
    timeout: maybeDuration(Target.Timeout || undefined),
    initial_metadata: InitialMetadata.map(({ Key, Value }) => ({ key: Key, value: Value })),
  };
}

export function targetRetries({
  NumRetries,
  RetryBackOff: { BaseInterval, MaxInterval },
}: ExtensionRetries): ProtoMessage<'envoy.config.core.v3.RetryPolicy'> | undefined {
  if (NumRetries === 0 && BaseInterval === 0 && MaxInterval === 0) return undefined;
  return {
    num_retries: NumRetries || undefined,
    retry_back_off: {
      base_interval: protoDuration(BaseInterval || DEFAULT_BACK_OFF_MS),
      max_interval: maybeDuration(MaxInterval || undefined),
    },
  };
}
