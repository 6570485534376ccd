import type { schema } from '@lictor/protocol/internal';

/** A structural schema, as a CustomResourceDefinition holds it. */
export interface OpenApiSchema {
  readonly type?: 'string' | 'boolean' | 'integer' | 'number' | 'array' | 'object';
  readonly format?: string;
  readonly enum?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly items?: OpenApiSchema;
  readonly properties?: Readonly<Record<string, OpenApiSchema>>;
  readonly additionalProperties?: OpenApiSchema;
  readonly 'x-kubernetes-preserve-unknown-fields'?: true;
}

/** Spells the name of a field as Kubernetes does: `TLSMinVersion` becomes `tlsMinVersion`, and `ExternalSNI` becomes `externalSNI`. */
export function camelCase(name: string): string {
  return name.replace(/^[A-Z]+(?![a-z])|^[A-Z]/, (start) => start.toLowerCase());
}

/**
 * Describes the values of a type to the API server, with the names of fields in camel case. No field is required and none has a default,
 * so a stored resource is exactly what its author wrote. A type that refers to itself cannot be described.
 */
export function openApiOf(type: schema.SchemaType): OpenApiSchema {
  switch (type.kind) {
    case 'string':
      return { type: 'string', ...(type.words !== undefined && { enum: type.words }) };
    case 'boolean':
      return { type: 'boolean' };
    case 'integer':
      return {
        type: 'integer',
        ...(type.min > Number.MIN_SAFE_INTEGER && { minimum: type.min }),
        ...(type.max < Number.MAX_SAFE_INTEGER && { maximum: type.max }),
      };
    case 'uint64':
      return { type: 'integer', minimum: 0 };
    case 'float':
      return { type: 'number' };
    case 'duration':
      return { type: 'string' };
    case 'bytes':
      return { type: 'string', format: 'byte' };
    case 'opaque':
      return { 'x-kubernetes-preserve-unknown-fields': true };
    case 'list':
      return { type: 'array', items: openApiOf(type.item) };
    case 'record':
      return { type: 'object', ...(type.item.kind === 'opaque' ? openApiOf(type.item) : { additionalProperties: openApiOf(type.item) }) };
    case 'object': {
      const properties = Object.entries(type.fields).map(([name, field]) => [camelCase(name), openApiOf(field.type)] as const);
      return { type: 'object', properties: Object.fromEntries(properties) };
    }
    case 'nullable':
      return openApiOf(type.inner);
    case 'lazy':
      return openApiOf(type.resolve());
  }
}
