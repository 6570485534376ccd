import { randomUUID } from 'node:crypto';
import { CANARY, CANARY_BINDING, CANARY_METHOD } from '@lictor/server/internal/testing';

export { CANARY, CANARY_BINDING, CANARY_METHOD };

/** Sends a request with the management token, and returns the id in its answer or else nothing. */
export type Manage = (method: string, path: string, body?: unknown) => Promise<string>;

/** Creates or restores an object, and returns its id if it has one. */
export type Fixture = (manage: Manage) => Promise<string>;

export const COORDINATE = { Node: 'far', Coord: { Vec: [0, 0, 0, 0, 0, 0, 0, 0], Error: 1, Adjustment: 0, Height: 0 } };
const FAR_NODE = { Node: 'far', Address: '127.0.0.1', NodeMeta: { mark: CANARY } };
export const INTENTION = { SourceName: 'old', DestinationName: 'old', Action: 'allow', Description: CANARY };
export const PAIR = '?source=web&destination=web';
export const FIRST_KEY = Buffer.alloc(32, 1).toString('base64');

export function put(path: string, body?: unknown): Fixture {
  return (manage) => manage('PUT', path, body);
}

/** Creates the objects in order, and returns the id of the last. */
export function all(...fixtures: readonly Fixture[]): Fixture {
  return async (manage) => {
    let id = '';
    for (const fixture of fixtures) id = await fixture(manage);
    return id;
  };
}

export const instance = put('/v1/catalog/register', {
  ...FAR_NODE,
  Service: { Service: 'web', Port: 1, Tags: [CANARY], Connect: { Native: true } },
  Check: { CheckID: 'web', Name: CANARY, Status: 'passing', ServiceID: 'web' },
});
export const gateway = all(
  put('/v1/catalog/register', { ...FAR_NODE, Service: { Kind: 'ingress-gateway', Service: 'gate', Port: 2 } }),
  put('/v1/config', { Kind: 'ingress-gateway', Name: 'gate', Listeners: [{ Port: 3, Services: [{ Name: 'web' }] }] }),
);
export const localService = put('/v1/agent/service/register?replace-existing-checks', {
  Name: 'local',
  Tags: [CANARY],
  Check: { TTL: '1h', Status: 'passing' },
});
export const localCheck = put('/v1/agent/check/register', { ID: 'disk', Name: 'disk', TTL: '1h' });
export const key = put('/v1/kv/app/key', CANARY);
export const session = all(instance, put('/v1/session/create', { Node: 'far', Name: CANARY, NodeChecks: [], TTL: '1h' }));
export const defaults = put('/v1/config', { Kind: 'service-defaults', Name: 'web', Meta: { mark: CANARY } });
export const intention = put(`/v1/connect/intentions/exact${PAIR}`, { Action: 'allow', Description: 'by-name' });
export const intentionWithId = all(
  (manage) => manage('DELETE', '/v1/config/service-intentions/old'),
  (manage) => manage('POST', '/v1/connect/intentions', INTENTION),
);

export function query(Name: string): Fixture {
  return all(instance, (manage) => manage('POST', '/v1/query', { Name, Service: { Service: 'web' } }));
}

export const token = put('/v1/acl/token', { Description: CANARY });
export const policy: Fixture = (manage) => manage('PUT', '/v1/acl/policy', { Name: randomUUID(), Description: CANARY });
export const role: Fixture = (manage) => manage('PUT', '/v1/acl/role', { Name: randomUUID(), Description: CANARY });
export const authMethod = put('/v1/acl/auth-method', CANARY_METHOD);
export const bindingRule = all(authMethod, put('/v1/acl/binding-rule', CANARY_BINDING));
export const learner: Fixture = async (manage) => {
  const id = await token(manage);
  await manage('PUT', `/v1/acl/learn/${id}/start`);
  return id;
};
