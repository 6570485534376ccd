import { isObject } from '@lictor/base';
import { settingsSchema } from '@lictor/kubernetes';
import { COMPATIBILITY_VERSIONS } from '@lictor/kubernetes/internal/testing';
import { schema } from '@lictor/protocol/internal';

// This file derives values.schema.json from the defaults in values.yaml and from the controller's settings.

type JsonSchema = Readonly<Record<string, unknown>>;

const TEXT_OR_YAML = { type: ['string', 'object', 'array', 'null'] };
const TEXTS = { type: ['object', 'null'], additionalProperties: { type: 'string' } };
const QUANTITIES = { type: ['object', 'null'], additionalProperties: { type: ['string', 'number', 'null'] } };
const COUNT_OR_PERCENT = { type: ['integer', 'string', 'null'], minimum: 0, pattern: '^[0-9]+%$' };
const SERVICE_TYPE = { enum: ['ClusterIP', 'NodePort', 'LoadBalancer'] };
const PORT = { type: ['integer', 'null'], minimum: 1, maximum: 65_535 };

/** The values whose default does not tell their form, by the end of their path. The first match counts. */
const FORMS: readonly (readonly [RegExp, JsonSchema])[] = [
  [/\.(affinity|tolerations|topologySpreadConstraints|nodeSelector|annotations|additionalSpec|extraConfig)$/, TEXT_OR_YAML],
  [/\.resources$/, closed({ requests: QUANTITIES, limits: QUANTITIES }, [], ['object', 'null'])],
  [/\.extraLabels$/, TEXTS],
  [/\.(maxUnavailable|minAvailable)$/, COUNT_OR_PERCENT],
  [/(\.service\.type|\.serviceType|^dns\.type)$/, SERVICE_TYPE],
  [/\.nodePort(\.https?)?$/, PORT],
  [/^meshGateway\.wanAddress\.source$/, { enum: ['Service', 'NodeIP', 'NodeName', 'Static'] }],
  [/^ingressGateways\.defaults\.service\.ports$/, { type: 'array', items: closed({ port: PORT, nodePort: PORT }, ['port']) }],
  [/^global\.name$/, { type: ['string', 'null'], pattern: '^([a-z][-a-z0-9]*)?$' }],
  [/^global\.datacenter$/, { type: 'string', pattern: '^[a-z0-9][-_a-z0-9]*$' }],
  [/^global\.imagePullPolicy$/, { enum: ['Always', 'IfNotPresent', 'Never'] }],
  [/^global\.imagePullSecrets$/, { type: ['array', 'null'], items: closed({ name: { type: 'string' } }, ['name']) }],
  // An upgrade with `--reuse-values` lacks the values that are newer than the release.
  [/\.compatibilityVersion$/, { type: ['string', 'null'], enum: ['', ...COMPATIBILITY_VERSIONS, null] }],
  [/^(server|connectInject)\.replicas$/, { type: 'integer', minimum: 1 }],
  [
    /\.extraVolumes$/,
    {
      type: ['array', 'null'],
      items: closed(
        { type: { enum: ['secret', 'configMap'] }, name: { type: 'string' }, load: { type: 'boolean' }, items: { type: 'array' } },
        ['type', 'name'],
      ),
    },
  ],
];

/** Returns the JSON schema of the chart. It lets the values at the paths `foreign` pass, so that a template can explain them. */
export function valuesSchema(defaults: Readonly<Record<string, unknown>>, foreign: readonly string[]): JsonSchema {
  const describe = (path: string, value: unknown): JsonSchema => {
    const [, group] = /^(\w+)\.gateways$/.exec(path) ?? [];
    if (group !== undefined) return gatewayList(describe(`${group}.defaults`, (defaults[group] as { defaults: unknown }).defaults));
    const form = FORMS.find(([pattern]) => pattern.test(path))?.[1];
    if (form !== undefined && !(form === PORT && isMap(value))) return form;
    if (!isMap(value) || Object.keys(value).length === 0) return leafSchema(value, settingTypes().get(path));
    const prefix = path === '' ? '' : `${path}.`;
    const members = Object.entries(value).map(([key, member]) => [key, describe(prefix + key, member)] as const);
    const passing = foreign.filter((each) => each.startsWith(prefix)).map((each) => each.slice(prefix.length));
    // Helm removes a value that the user sets to null, and a missing `enabled` would silently mean false.
    const required = members.filter(([, member]) => ![member['type']].flat().includes('null')).map(([key]) => key);
    const properties = Object.fromEntries([...members, ...passing.filter((key) => !key.includes('.')).map((key) => [key, true] as const)]);
    return closed(properties, required);
  };
  return { $schema: 'https://json-schema.org/draft-07/schema#', ...describe('', defaults) };
}

/** Returns the types of the controller's settings by their paths. */
export function settingTypes(type = schema.typeOf(settingsSchema), path = ''): Map<string, schema.SchemaType> {
  if (type.kind !== 'object') return new Map([[path, type]]);
  return new Map(
    Object.entries(type.fields).flatMap(([name, field]) => [...settingTypes(field.type, path === '' ? name : `${path}.${name}`)]),
  );
}

/** Each gateway has a name, and any of the values of its group's `defaults`. */
function gatewayList(ofDefaults: JsonSchema): JsonSchema {
  const optional = (given: JsonSchema): JsonSchema => {
    const { required: _, ...rest } = given;
    if (!isMap(rest['properties'])) return rest;
    const members = Object.entries(rest['properties']).map(([key, member]) => [key, isMap(member) ? optional(member) : member]);
    return { ...rest, properties: Object.fromEntries(members) };
  };
  const name = { type: 'string', pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$' };
  return { type: 'array', items: closed({ name, ...(optional(ofDefaults)['properties'] as object) }, ['name']) };
}

function leafSchema(value: unknown, setting: schema.SchemaType | undefined): JsonSchema {
  if (setting?.kind === 'string' && setting.words !== undefined) return { enum: setting.words };
  if (setting?.kind === 'integer') return { type: 'integer', minimum: setting.min, maximum: setting.max };
  if (Array.isArray(value)) {
    const hasTexts = setting?.kind === 'list' && setting.item.kind === 'string';
    return { type: value.length === 0 ? ['array', 'null'] : 'array', ...(hasTexts && { items: { type: 'string' } }) };
  }
  if (value === null) return { type: ['string', 'integer', 'null'] };
  if (value === '') return { type: ['string', 'null'] };
  if (typeof value === 'number') return { type: 'integer', minimum: 0 };
  return { type: isMap(value) ? ['object', 'null'] : typeof value };
}

function closed(properties: object, required: readonly string[], type: string | readonly string[] = 'object'): JsonSchema {
  return { type, additionalProperties: false, ...(required.length > 0 && { required }), properties };
}

function isMap(value: unknown): value is Readonly<Record<string, unknown>> {
  return isObject(value) && !Array.isArray(value);
}
