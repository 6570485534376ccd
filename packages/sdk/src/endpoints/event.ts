import { Buffer } from 'node:buffer';
import type { FiredEvent } from '@lictor/protocol/internal';
import { apiPath } from '../http.ts';
import type { Answer, QueryOptions, WriteOptions } from '../query.ts';
import { EndpointGroup, type InJson } from './endpoint-group.ts';

/** An event as the API returns it, with its payload in base64. */
export type UserEvent = InJson<FiredEvent, { readonly Payload: string | null; readonly LTime: number }>;

export interface FireOptions extends WriteOptions {
  /** The data that the handlers of the event get. Default: none. */
  readonly payload?: string | Uint8Array;
  /** Delivers the event only to nodes whose name matches this regular expression. Default: to all nodes. */
  readonly node?: string;
  /** Delivers the event only to nodes with a service whose name matches this regular expression. Default: to all nodes. */
  readonly service?: string;
  /** With `service`, also requires a tag of that service which matches this regular expression. Default: any tags. */
  readonly tag?: string;
}

/** /v1/event */
export class EventApi extends EndpointGroup {
  /** Fires an event and returns its id. */
  async fire(name: string, options: FireOptions = {}): Promise<string> {
    const parameters = { node: options.node || undefined, service: options.service || undefined, tag: options.tag || undefined };
    const { text } = await this.http.text('PUT', apiPath('event', 'fire', name), {
      ...options,
      parameters,
      ...(options.payload === undefined ? {} : { body: options.payload, contentType: 'application/octet-stream' }),
    });
    return (JSON.parse(text) as { readonly ID: string }).ID;
  }

  /** Returns the last 256 events that this agent received, oldest first. */
  list(name = '', options: QueryOptions = {}): Promise<Answer<readonly UserEvent[]>> {
    return this.http.list(apiPath('event', 'list'), { ...options, parameters: { name: name || undefined } });
  }
}

/** Computes the blocking index of an event: the two halves of its UUID xored (Consul's documentation of GET /v1/event/list). */
export function eventIndex(id: string): bigint {
  const bytes = Buffer.from(id.replaceAll('-', ''), 'hex');
  return bytes.readBigUInt64BE(0) ^ bytes.readBigUInt64BE(8);
}
