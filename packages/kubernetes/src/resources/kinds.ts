import { type ConfigEntryKind, schema } from '@lictor/protocol/internal';
import { type KubeObject, type ResourceType, resourceType, type Sparse } from '../api/resources.ts';
import { GROUP } from '../common/names.ts';

const { integer, list, object, string } = schema;

export const VERSION = 'v1alpha1';

export const syncStatus = object({
  conditions: list(object({ type: string(), status: string(), reason: string(), message: string(), lastTransitionTime: string() })),
  lastSyncedTime: string(),
  observedGeneration: integer(),
});
export const peeringStatus = object({
  ...syncStatus.fields,
  secret: object({ name: string(), key: string(), backend: string(), resourceVersion: string() }),
  latestPeeringVersion: integer(),
});

export type ResourceStatus = Sparse<schema.Infer<typeof peeringStatus>>;
export type ResourceCondition = NonNullable<ResourceStatus['conditions']>[number];

export interface Resource extends KubeObject {
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly status?: ResourceStatus;
}

export interface ResourceKind extends ResourceType<Resource> {
  /** `kubectl` accepts this name too. */
  readonly shortName?: string;
}

/** A kind of resource that stands for a kind of config entry. */
export interface EntryResourceKind extends ResourceKind {
  readonly entryKind: ConfigEntryKind;
  /** The only name that a resource of this kind may have. */
  readonly fixedName?: string;
}

function kindOf(kind: string, plural: string, shortName?: string): ResourceKind {
  return { ...resourceType<Resource>(`${GROUP}/${VERSION}`, kind, plural), ...(shortName !== undefined && { shortName }) };
}

function entryKindOf(kind: string, plural: string, entryKind: ConfigEntryKind, fixedName?: string): EntryResourceKind {
  const shortName = entryKind === kind.toLowerCase() ? undefined : entryKind;
  return { ...kindOf(kind, plural, shortName), entryKind, ...(fixedName !== undefined && { fixedName }) };
}

/** The entries of the API gateway are absent, because the resources of the Gateway API stand for them. */
export const ENTRY_KINDS: readonly EntryResourceKind[] = [
  entryKindOf('ExportedServices', 'exportedservices', 'exported-services', 'default'),
  entryKindOf('IngressGateway', 'ingressgateways', 'ingress-gateway'),
  entryKindOf('JWTProvider', 'jwtproviders', 'jwt-provider'),
  entryKindOf('Mesh', 'meshes', 'mesh', 'mesh'),
  entryKindOf('ProxyDefaults', 'proxydefaults', 'proxy-defaults', 'global'),
  entryKindOf('ServiceDefaults', 'servicedefaults', 'service-defaults'),
  entryKindOf('ServiceIntentions', 'serviceintentions', 'service-intentions'),
  entryKindOf('ServiceResolver', 'serviceresolvers', 'service-resolver'),
  entryKindOf('ServiceRouter', 'servicerouters', 'service-router'),
  entryKindOf('ServiceSplitter', 'servicesplitters', 'service-splitter'),
  entryKindOf('TerminatingGateway', 'terminatinggateways', 'terminating-gateway'),
];

export const PEERING_ACCEPTORS = kindOf('PeeringAcceptor', 'peeringacceptors', 'peering-acceptor');
export const PEERING_DIALERS = kindOf('PeeringDialer', 'peeringdialers', 'peering-dialer');
export const PEERING_KINDS: readonly ResourceKind[] = [PEERING_ACCEPTORS, PEERING_DIALERS];
/** This is the only kind that belongs to the whole cluster. */
export const REGISTRATIONS = kindOf('Registration', 'registrations');

/** The kinds that the controller follows, and whose resources it gives a finalizer. */
export const RESOURCE_KINDS: readonly ResourceKind[] = [...ENTRY_KINDS, ...PEERING_KINDS, REGISTRATIONS];

/** These kinds are defined only so that the webhook can say why it refuses them. */
export const ENTERPRISE_KINDS: readonly ResourceKind[] = [
  kindOf('ControlPlaneRequestLimit', 'controlplanerequestlimits'),
  kindOf('SamenessGroup', 'samenessgroups', 'sameness-group'),
];

/** Returns the finalizer of a kind. It is consul-k8s's, so that either controller can finish what the other has begun. */
export function finalizerOf({ kind }: ResourceType): string {
  return `${kind === REGISTRATIONS.kind ? 'registration.' : ''}finalizers.${GROUP}`;
}
