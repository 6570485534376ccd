import { type Intention, intention, schema } from '@lictor/protocol/internal';

/**
 * Converts an intention to Consul's JSON, with its order of fields and without empty ones. Only intentions created through the deprecated API
 * by id have an ID and times.
 */
export const encodeIntention = schema.encoder(intention) as (value: Intention) => Readonly<Record<string, unknown>>;
