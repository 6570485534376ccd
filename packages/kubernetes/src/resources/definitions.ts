import { schema } from '@lictor/protocol/internal';
import { GROUP } from '../common/names.ts';
import { specTypeOf } from './entry-spec.ts';
import {
  ENTERPRISE_KINDS,
  ENTRY_KINDS,
  PEERING_KINDS,
  peeringStatus,
  REGISTRATIONS,
  type ResourceKind,
  syncStatus,
  VERSION,
} from './kinds.ts';
import { openApiOf, type OpenApiSchema } from './open-api.ts';
import { peeringSpec } from './peering-spec.ts';
import { registrationSpec } from './registration-spec.ts';

const { record, typeOf, unknown } = schema;

const COLUMNS = [
  { name: 'Synced', type: 'string', jsonPath: '.status.conditions[?(@.type=="Synced")].status' },
  { name: 'Last Synced', type: 'date', jsonPath: '.status.lastSyncedTime' },
  { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
  // `kubectl get -o wide` shows this column.
  { name: 'Message', type: 'string', jsonPath: '.status.conditions[?(@.type=="Synced")].message', priority: 1 },
];

export type Definition = ReturnType<typeof definitionOf>;

/** Returns the CustomResourceDefinitions, from which a test writes the chart's templates. */
export function createDefinitions(): Definition[] {
  return [
    ...ENTRY_KINDS.map((kind) => definitionOf(kind, specTypeOf(kind.entryKind), syncStatus)),
    ...PEERING_KINDS.map((kind) => definitionOf(kind, typeOf(peeringSpec), peeringStatus)),
    definitionOf(REGISTRATIONS, typeOf(registrationSpec), syncStatus, { isClusterWide: true }),
    ...ENTERPRISE_KINDS.map((kind) => definitionOf(kind, typeOf(record(unknown())), syncStatus)),
  ];
}

export function definitionOf(
  { kind, plural, shortName }: Omit<ResourceKind, 'apiVersion'>,
  specType: schema.SchemaType,
  statusSchema: schema.Schema<unknown>,
  { isClusterWide = false, columns = COLUMNS } = {},
) {
  const openAPIV3Schema: OpenApiSchema = {
    type: 'object',
    properties: { spec: openApiOf(specType), status: openApiOf(typeOf(statusSchema)) },
  };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${GROUP}` },
    spec: {
      group: GROUP,
      scope: isClusterWide ? 'Cluster' : 'Namespaced',
      names: { kind, plural, singular: kind.toLowerCase(), ...(shortName !== undefined && { shortNames: [shortName] }) },
      versions: [
        {
          name: VERSION,
          served: true,
          storage: true,
          subresources: { status: {} },
          additionalPrinterColumns: columns,
          schema: { openAPIV3Schema },
        },
      ],
    },
  };
}
