import { setMaxListeners } from 'node:events';
import { messageOf, sleep } from '@lictor/base';
import { Informer, type InformerOptions } from '../api/informer.ts';
import {
  CONFIG_MAPS,
  DEPLOYMENTS,
  type KubeObject,
  NAMESPACES,
  type ObjectName,
  resourceType,
  type ResourceType,
  SECRETS,
  SERVICE_ACCOUNTS,
  SERVICES,
} from '../api/resources.ts';
import type { ControllerContext } from '../common/context.ts';
import { GROUP } from '../common/names.ts';
import { trimConfigMap } from './ca-certificates.ts';
import { EXPERIMENTAL_GROUP, GATEWAY_GROUP } from './objects.ts';
import type { Kinds, Objects, View } from './view.ts';
import { isOwnObject } from './workload.ts';

/** How often the controller asks which definitions are installed. */
export const DISCOVERY_INTERVAL_MS = 10_000;

/** The objects of all kinds that the translation reads. */
export class ServedKinds {
  readonly objects: View['objects'];
  /** Resolves when the objects of all kinds that are served have been listed. */
  readonly synced: Promise<unknown>;
  readonly #routing: Objects<KubeObject>[] = [];
  readonly #types = new Map<string, () => ResourceType | undefined>();

  constructor(context: ControllerContext, onChange: () => void) {
    const waits: Promise<void>[] = [];
    const builtIn = <T extends KubeObject>(type: ResourceType<T>, options?: InformerOptions<T>): Objects<T> => {
      const informer = context.informers.of(type, options);
      informer.onChange((current, previous) => {
        // Such objects change all the time, and mean nothing in a cluster without Gateways and routes.
        const isOwn = [current, previous].some((object) => object && isOwnObject(context.settings, object));
        if (isOwn || this.isInUse) onChange();
      });
      waits.push(informer.synced);
      this.#types.set(type.kind, () => type);
      return informer;
    };
    const custom = <Kind extends keyof Kinds>(kind: Kind, plural: string, group: string, ...versions: string[]): Objects<Kinds[Kind]> => {
      const types = versions.map((version) => resourceType<Kinds[Kind]>(`${group}/${version}`, kind, plural));
      const followed = new CustomKind(types, context, onChange);
      waits.push(followed.synced);
      this.#types.set(kind, () => followed.type);
      return followed;
    };
    // Of other objects it only matters that their names are taken.
    const trim = <T extends KubeObject>(object: T): T => {
      const { name, namespace, resourceVersion } = object.metadata;
      return isOwnObject(context.settings, object) ? object : ({ metadata: { name, namespace, resourceVersion } } as T);
    };
    this.objects = {
      GatewayClass: custom('GatewayClass', 'gatewayclasses', GATEWAY_GROUP, 'v1', 'v1beta1'),
      XMesh: custom('XMesh', 'xmeshes', EXPERIMENTAL_GROUP, 'v1alpha1'),
      Gateway: custom('Gateway', 'gateways', GATEWAY_GROUP, 'v1', 'v1beta1'),
      ListenerSet: custom('ListenerSet', 'listenersets', GATEWAY_GROUP, 'v1'),
      HTTPRoute: custom('HTTPRoute', 'httproutes', GATEWAY_GROUP, 'v1', 'v1beta1'),
      GRPCRoute: custom('GRPCRoute', 'grpcroutes', GATEWAY_GROUP, 'v1'),
      TLSRoute: custom('TLSRoute', 'tlsroutes', GATEWAY_GROUP, 'v1', 'v1alpha3', 'v1alpha2'),
      TCPRoute: custom('TCPRoute', 'tcproutes', GATEWAY_GROUP, 'v1', 'v1alpha2'),
      BackendTLSPolicy: custom('BackendTLSPolicy', 'backendtlspolicies', GATEWAY_GROUP, 'v1', 'v1alpha3'),
      ReferenceGrant: custom('ReferenceGrant', 'referencegrants', GATEWAY_GROUP, 'v1', 'v1beta1'),
      GatewayClassConfig: custom('GatewayClassConfig', 'gatewayclassconfigs', GROUP, 'v1alpha1'),
      GatewayPolicy: custom('GatewayPolicy', 'gatewaypolicies', GROUP, 'v1alpha1'),
      MeshService: custom('MeshService', 'meshservices', GROUP, 'v1alpha1'),
      RouteAuthFilter: custom('RouteAuthFilter', 'routeauthfilters', GROUP, 'v1alpha1'),
      RouteRetryFilter: custom('RouteRetryFilter', 'routeretryfilters', GROUP, 'v1alpha1'),
      RouteTimeoutFilter: custom('RouteTimeoutFilter', 'routetimeoutfilters', GROUP, 'v1alpha1'),
      Namespace: builtIn(NAMESPACES),
      Secret: builtIn(SECRETS, { fieldSelector: 'type=kubernetes.io/tls' }),
      ConfigMap: builtIn(CONFIG_MAPS, { trim: trimConfigMap }),
      Service: builtIn(SERVICES),
      ServiceAccount: builtIn(SERVICE_ACCOUNTS, { trim }),
      Deployment: builtIn(DEPLOYMENTS, { trim }),
    };
    this.#routing.push(this.objects.Gateway, this.objects.HTTPRoute, this.objects.GRPCRoute);
    this.synced = Promise.all(waits);
  }

  /** Whether there is a Gateway, or a route that could have a Service as its parent. */
  get isInUse(): boolean {
    return this.#routing.some((objects) => objects.list().length > 0);
  }

  /** Returns undefined while the definition of the kind is not installed. */
  typeOf(kind: keyof Kinds): ResourceType | undefined {
    return this.#types.get(kind)?.();
  }
}

/** The objects of a kind whose definition may come, go and change its versions. Without a definition there are none. */
class CustomKind<T extends KubeObject> implements Objects<T> {
  readonly synced: Promise<void>;
  #served: { readonly type: ResourceType<T>; readonly informer: Informer<T>; readonly end: AbortController } | undefined;

  /** The first of `types` that the API server serves is followed. */
  constructor(types: readonly ResourceType<T>[], context: ControllerContext, onChange: () => void) {
    const synced = Promise.withResolvers<void>();
    this.synced = synced.promise;
    this.#follow(types, context, onChange, synced.resolve).catch(synced.reject);
  }

  get type(): ResourceType<T> | undefined {
    return this.#served?.type;
  }

  get(name: ObjectName): T | undefined {
    return this.#served?.informer.get(name);
  }

  list(namespace?: string): readonly T[] {
    return this.#served?.informer.list(namespace) ?? [];
  }

  async #follow(types: readonly ResourceType<T>[], context: ControllerContext, onChange: () => void, onSynced: () => void): Promise<never> {
    const { kube, clock, logger, signal } = context;
    for (;;) {
      try {
        let type: ResourceType<T> | undefined;
        for (const candidate of types) if (type === undefined && (await kube.serves(candidate))) type = candidate;
        if (type !== this.type) await this.#switchTo(type, context, onChange);
        onSynced();
      } catch (error) {
        signal.throwIfAborted();
        logger.warn('cannot learn whether a definition is installed', { kind: types[0]?.kind, error: messageOf(error) });
      }
      await sleep(clock, DISCOVERY_INTERVAL_MS, signal);
    }
  }

  /** The former objects stay until the new informer has listed its own. */
  async #switchTo(type: ResourceType<T> | undefined, context: ControllerContext, onChange: () => void): Promise<void> {
    const end = new AbortController();
    const signal = AbortSignal.any([context.signal, end.signal]);
    setMaxListeners(0, signal);
    const next = type && { type, informer: new Informer(type, {}, { ...context, signal }), end };
    await next?.informer.synced;
    this.#served?.end.abort();
    this.#served = next;
    next?.informer.onChange(onChange);
    onChange();
  }
}
