import { all, CANARY, gateway, instance, intention, put } from './fixtures.ts';
import { OPEN, type Trial, type Trials } from './trial.ts';

const INSTANCE: Trial = { needs: ['node:read far', 'service:read web'], given: instance, shows: '"web"' };
const BEHIND_GATEWAY: Trial = { needs: ['service:read gate', 'service:read web'], given: gateway, rest: 'gate', shows: '"web"' };
const exported = all(
  (manage) => manage('POST', '/v1/peering/token', { PeerName: 'south', ServerExternalAddresses: ['127.0.0.1:1'] }),
  put('/v1/config', { Kind: 'exported-services', Name: 'default', Services: [{ Name: 'shop', Consumers: [{ Peer: 'south' }] }] }),
);
const meshGateway = put('/v1/catalog/register', {
  Node: 'rim',
  Address: '127.0.0.1',
  Service: { Kind: 'mesh-gateway', Service: 'bridge', Port: 4 },
});

export const internalUiTrials: Trials<'/v1/internal/ui/' | '/v1/internal/federation-state'> = {
  'GET /v1/internal/federation-state/': { needs: ['operator:read'], rest: 'dc1' },
  'GET /v1/internal/federation-states': { needs: ['operator:read'] },
  'GET /v1/internal/federation-states/mesh-gateways': {
    needs: ['node:read rim', 'service:read bridge'],
    given: meshGateway,
    shows: '"bridge"',
  },
  'GET /v1/internal/ui/nodes': INSTANCE,
  'GET /v1/internal/ui/node/': { needs: ['node:read far'], given: instance, rest: 'far', refusal: 404, shows: CANARY },
  'GET /v1/internal/ui/services': INSTANCE,
  'GET /v1/internal/ui/exported-services': {
    needs: ['service:read shop'],
    or: 'mesh:write',
    given: exported,
    rest: '?peer=south',
    shows: '"shop"',
  },
  'GET /v1/internal/ui/oidc-auth-methods': OPEN,
  'GET /v1/internal/ui/catalog-overview': { needs: ['operator:read'] },
  'GET /v1/internal/ui/gateway-services-nodes/': BEHIND_GATEWAY,
  'GET /v1/internal/ui/gateway-intentions/': {
    ...BEHIND_GATEWAY,
    needs: ['service:read gate', 'intention:read web'],
    given: all(gateway, intention),
    shows: 'by-name',
  },
  'GET /v1/internal/ui/service-graph': { needs: ['service:read gate', 'service:read web'], given: gateway, shows: '"gate"' },
  'GET /v1/internal/ui/service-topology/': {
    needs: ['service:read gate', 'service:read web', 'node:read far'],
    given: all(instance, gateway),
    rest: 'gate?kind=ingress-gateway',
    shows: '"web"',
  },
  'GET /v1/internal/ui/metrics-proxy/': { needs: ['node:read', 'service:read'], rest: 'api/v1/query' },
};
