import { OPEN, type Trial, type Trials } from './trial.ts';

const KEYRING = '/v1/operator/keyring';
const READ: Trial = { needs: ['operator:read'] };
const WRITE: Trial = { needs: ['operator:write'] };

function keyringWrite(filling: number): Trial {
  return { needs: ['keyring:write'], body: { Key: Buffer.alloc(32, filling).toString('base64') }, changes: KEYRING };
}

function withKeyInstalled(trial: Trial): Trial {
  return { ...trial, given: (manage) => manage('POST', KEYRING, trial.body) };
}

export const operatorTrials: Trials<'/v1/operator/' | '/v1/status/' | '/v1/snapshot'> = {
  'GET /v1/status/leader': OPEN,
  'GET /v1/status/peers': OPEN,
  'GET /v1/status/lictor/ready': { ...OPEN, fails: /^Only a server/ },
  'GET /v1/operator/usage': READ,
  'GET /v1/operator/raft/configuration': READ,
  'DELETE /v1/operator/raft/peer': { ...WRITE, rest: '?id=missing', fails: /not found/ },
  'POST /v1/operator/raft/transfer-leader': { ...WRITE, rest: '?id=missing', fails: /Could not find/ },
  'GET /v1/operator/autopilot/configuration': READ,
  'PUT /v1/operator/autopilot/configuration': { ...WRITE, body: { MaxTrailingLogs: 300 }, changes: '/v1/operator/autopilot/configuration' },
  'GET /v1/operator/autopilot/health': READ,
  'GET /v1/operator/autopilot/state': READ,
  'GET /v1/operator/keyring': [{ needs: ['keyring:read'] }, { needs: ['keyring:read'], rest: '?local-only=true' }],
  'POST /v1/operator/keyring': keyringWrite(2),
  'PUT /v1/operator/keyring': withKeyInstalled(keyringWrite(3)),
  'DELETE /v1/operator/keyring': withKeyInstalled(keyringWrite(4)),
  'GET /v1/snapshot': { needs: ['acl:write'] },
  'PUT /v1/snapshot': { needs: ['acl:write'], body: 'no archive', fails: /snapshot/ },
};
