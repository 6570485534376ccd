import { KINDS } from '@lictor/mesh/internal/testing';
import {
  autopilotConfigurationRequest,
  caConfigurationRequest,
  checkDefinition,
  connectAuthorizeRequest,
  coordinateUpdateRequest,
  deregisterRequest,
  intentionRequest,
  keyringRequest,
  preparedQueryDefinition,
  registerRequest,
  schema,
  serviceDefinition,
  sessionCreateRequest,
} from '@lictor/protocol/internal';

/** What people and programs write: definitions in files, and bodies of requests. */
const WRITTEN: Readonly<Record<string, schema.Schema<unknown>>> = {
  service: serviceDefinition,
  check: checkDefinition,
  'catalog/register': registerRequest,
  'catalog/deregister': deregisterRequest,
  'session/create': sessionCreateRequest,
  query: preparedQueryDefinition,
  'connect/intentions': intentionRequest,
  'connect/ca/configuration': caConfigurationRequest,
  'connect/authorize': connectAuthorizeRequest,
  'coordinate/update': coordinateUpdateRequest,
  'operator/autopilot/configuration': autopilotConfigurationRequest,
  'operator/keyring': keyringRequest,
};

/** Returns the fields of definitions, config entries and requests, such as `service Connect.SidecarService.Port`. */
export function fieldEntries(): string[] {
  const entries = Object.entries(WRITTEN).flatMap(([name, written]) => fieldsOf(schema.typeOf(written)).map((path) => `${name} ${path}`));
  for (const [kind, { type }] of KINDS) entries.push(...fieldsOf(type).map((path) => `${kind} ${path}`));
  return entries;
}

/** Returns the dotted paths. Lists and maps add nothing to a path, and a type inside itself ends it. */
function fieldsOf(type: schema.SchemaType, around: readonly schema.SchemaType[] = []): string[] {
  if (around.includes(type)) return [];
  const outer = [...around, type];
  switch (type.kind) {
    case 'list':
    case 'record':
      return fieldsOf(type.item, outer);
    case 'nullable':
      return fieldsOf(type.inner, outer);
    case 'lazy':
      return fieldsOf(type.resolve(), outer);
    case 'object':
      return Object.entries(type.fields).flatMap(([name, field]) => [
        name,
        ...fieldsOf(field.type, outer).map((path) => `${name}.${path}`),
      ]);
    default:
      return [];
  }
}
