import {
  encoder,
  flatInstance,
  type HealthCheck,
  healthCheck,
  type Immutable,
  type Node,
  node,
  type NodeService,
  nodeService,
  type Schema,
  type SchemaType,
  typeOf,
} from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { instanceJson, nodeJson, serviceJson, storedCheckJson } from './rows.ts';

/** Zero values are frequent, because they decide which fields the JSON has. */
function arbitraryOf(type: SchemaType): fc.Arbitrary<unknown> {
  switch (type.kind) {
    case 'string':
      return fc.constantFrom(...(type.words ?? ['', 'text']));
    case 'boolean':
      return fc.boolean();
    case 'bytes':
      return fc.uint8Array();
    case 'opaque':
      return fc.constantFrom('text', { nested: [1] });
    case 'list':
      return fc.array(arbitraryOf(type.item), { maxLength: 2 });
    case 'record':
      return fc.dictionary(fc.constantFrom('a', 'b'), arbitraryOf(type.item), { maxKeys: 2 });
    case 'nullable':
      return fc.option(arbitraryOf(type.inner));
    case 'lazy':
      return arbitraryOf(type.resolve());
    case 'object': {
      const fields = Object.entries(type.fields);
      const requiredKeys = fields.filter(([, { isOptional }]) => !isOptional).map(([name]) => name);
      return fc.record(Object.fromEntries(fields.map(([name, field]) => [name, arbitraryOf(field.type)])), { requiredKeys });
    }
    case 'integer':
    case 'uint64':
    case 'float':
    case 'duration':
      return fc.constantFrom(0, 1_500);
  }
}

const nodes = arbitraryOf(typeOf(node)) as fc.Arbitrary<Node>;
const services = arbitraryOf(typeOf(nodeService)) as fc.Arbitrary<NodeService>;
const checks = arbitraryOf(typeOf(healthCheck)) as fc.Arbitrary<HealthCheck>;

/** Compares the texts, so that the order of the fields counts too. */
function expectSameJson<T>(values: fc.Arbitrary<T>, literal: (value: T) => unknown, described: (value: T) => unknown): void {
  fc.assert(
    fc.property(values, (value) => {
      expect(JSON.stringify(literal(value))).toBe(JSON.stringify(described(value)));
    }),
  );
}

/** In the flat form of an instance, the rules of `flat` select the fields, and the objects within have the form `catalog`. */
function flatFields<T>(
  { schema, nameOf }: { schema: Schema<T>; nameOf: (field: string) => string | undefined },
  value: Immutable<T>,
): object {
  const inForm = (form: string) => encoder(schema, form)(value) as Readonly<Record<string, unknown>>;
  const catalog = inForm('catalog');
  const fields = Object.entries(inForm('flat')).map(([field, json]) => [nameOf(field), catalog[field] ?? json] as const);
  return Object.fromEntries(fields.filter(([name]) => name !== undefined)) as object;
}

describe('the literals of scripts/generate-rows.ts agree with the description', () => {
  it('of a node', () => expectSameJson(nodes, nodeJson, encoder(node, 'catalog')));

  it('of a service', () => expectSameJson(services, serviceJson, encoder(nodeService, 'catalog')));

  it('of a check', () => expectSameJson(checks, storedCheckJson, encoder(healthCheck, 'catalog')));

  it('of an instance, which has the fields of its node and its service', () => {
    expectSameJson(fc.record({ node: nodes, service: services }), instanceJson, (instance) => ({
      ...flatFields(flatInstance.node, instance.node),
      ...flatFields(flatInstance.service, instance.service),
    }));
  });
});
