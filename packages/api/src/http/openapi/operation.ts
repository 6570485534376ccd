import { enumOf, integer, type JsonSchema, listOf, text } from './json-schema.ts';
import type { SCHEMAS } from './schemas.ts';

export { enumOf, integer, listOf, text };

/** The description of one of Lictor's own endpoints. A test compares these with docs/reference/http.md. */
export interface Operation {
  readonly id: string;
  readonly summary: string;
  readonly parameters?: readonly { readonly name: string; readonly in: string }[];
  readonly body?: JsonSchema;
  /** Absent for an empty answer. For a stream it describes one item. */
  readonly answer?: JsonSchema;
  readonly streamType?: string;
}

export const named = (name: keyof typeof SCHEMAS): JsonSchema => ({ $ref: `#/components/schemas/${name}` });
export const query = (name: string, description: string, schema: JsonSchema = text) => ({ name, in: 'query', description, schema });
export const required = (...parts: Parameters<typeof query>) => ({ ...query(...parts), required: true });
export const segment = (...parts: Parameters<typeof query>) => ({ ...required(...parts), in: 'path' });

export const TRUE = { type: 'boolean', const: true };
export const dc = query('dc', "The datacenter; by default the agent's own.");
export const period = query('window', 'How far to look back, such as 15m.');
export const blocking = [query('index', 'Wait until X-Consul-Index is higher.', integer), query('wait', 'The longest wait, such as 5m.')];
