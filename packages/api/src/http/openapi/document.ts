import { LICTOR_VERSION } from '@lictor/protocol/internal';
import { JSON_TYPE } from '../reply/reply.ts';
import type { Route } from '../routing/route.ts';
import { text } from './json-schema.ts';
import { SCHEMAS } from './schemas.ts';

const ERROR = { description: 'The text of an error.', content: { 'text/plain': { schema: text } } };

/** The OpenAPI description of the endpoints that Consul does not have. */
export function createOpenApiDocument(routes: readonly Pick<Route, 'method' | 'path' | 'openApi'>[]): object {
  const paths: Record<string, Record<string, object>> = {};
  for (const { method, path, openApi } of routes) {
    if (openApi === undefined) continue;
    const { id: operationId, summary, parameters, body, answer, streamType } = openApi;
    const segments = parameters?.filter((each) => each.in === 'path').map(({ name }) => `{${name}}`) ?? [];
    const success = {
      description: streamType === undefined ? 'Success.' : 'A stream without an end. The schema describes one item.',
      content: answer && { [streamType ?? JSON_TYPE]: { schema: answer } },
    };
    const requestBody = body && { required: true, content: { [JSON_TYPE]: { schema: body } } };
    const methods = (paths[path + segments.join('/')] ??= {});
    methods[method.toLowerCase()] = { operationId, summary, parameters, requestBody, responses: { 200: success, default: ERROR } };
  }
  return {
    openapi: '3.1.0',
    info: { title: 'Lictor', version: LICTOR_VERSION, description: "The endpoints that Lictor has beside those of Consul's HTTP API." },
    security: [{ token: [] }, {}],
    paths,
    components: { schemas: SCHEMAS, securitySchemes: { token: { type: 'apiKey', in: 'header', name: 'X-Consul-Token' } } },
  };
}
