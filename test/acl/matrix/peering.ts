import type { Trials } from './trial.ts';

export const peeringTrials: Trials<'/v1/peering' | '/v1/exported-services'> = {
  'POST /v1/peering/token': {
    needs: ['peering:write'],
    body: { PeerName: 'east', ServerExternalAddresses: ['127.0.0.1:1'] },
    changes: '/v1/peerings',
  },
  'POST /v1/peering/establish': {
    needs: ['peering:write'],
    body: { PeerName: 'west', PeeringToken: 'bogus' },
    fails: /failed to decode token/,
  },
  'GET /v1/peering/': { needs: ['peering:read'], rest: 'north', fails: /Peering not found/ },
  'DELETE /v1/peering/': { needs: ['peering:write'], rest: 'east' },
  'GET /v1/peerings': [{ needs: ['peering:read'] }, { needs: ['peering:read'], rest: '?cached' }],
  'GET /v1/exported-services': { needs: ['mesh:read'] },
};
