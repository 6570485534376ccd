import { authMethod, bindingRule, CANARY, CANARY_BINDING, CANARY_METHOD, learner, policy, put, role, token } from './fixtures.ts';
import { OPEN, type Trial, type Trials } from './trial.ts';

const READ: Trial = { needs: ['acl:read'] };
const writeTo = (list: string): Trial => ({ needs: ['acl:write'], changes: `/v1/acl/${list}` });
const LOGIN: Trial = { ...OPEN, body: { AuthMethod: 'missing' }, fails: /auth method "missing" not found/ };

export const aclTrials: Trials<'/v1/acl/' | '/v1/internal/acl/'> = {
  'PUT /v1/acl/bootstrap': { ...OPEN, fails: /no longer allowed/ },
  'PUT /v1/acl/token': { ...writeTo('tokens'), body: {} },
  'GET /v1/acl/token/self': { needs: [] },
  'GET /v1/acl/token/': { ...READ, given: token, rest: '{id}?expanded' },
  'PUT /v1/acl/token/': [
    { ...writeTo('tokens'), given: token, rest: '{id}', body: {} },
    { ...writeTo('tokens'), given: token, rest: '{id}/clone', body: {} },
  ],
  'DELETE /v1/acl/token/': { ...writeTo('tokens'), given: token, rest: '{id}' },
  'GET /v1/acl/tokens': [
    READ,
    { needs: ['acl:write'], given: put('/v1/acl/token', { SecretID: 'ca9a2700-0000-4000-8000-000000000001' }), shows: 'ca9a2700' },
  ],
  'PUT /v1/acl/policy': { ...writeTo('policies'), body: { Name: 'new' } },
  'GET /v1/acl/policy/': { ...READ, given: policy, rest: '{id}' },
  'GET /v1/acl/policy/name/': { ...READ, rest: 'global-management' },
  'PUT /v1/acl/policy/': { ...writeTo('policies'), given: policy, rest: '{id}', body: { Name: 'renamed' } },
  'DELETE /v1/acl/policy/': { ...writeTo('policies'), given: policy, rest: '{id}' },
  'GET /v1/acl/policies': READ,
  'PUT /v1/acl/role': { ...writeTo('roles'), body: { Name: 'new' } },
  'GET /v1/acl/role/': { ...READ, given: role, rest: '{id}' },
  'GET /v1/acl/role/name/': { ...READ, given: put('/v1/acl/role', { Name: 'named' }), rest: 'named' },
  'PUT /v1/acl/role/': { ...writeTo('roles'), given: role, rest: '{id}', body: { Name: 'renamed' } },
  'DELETE /v1/acl/role/': { ...writeTo('roles'), given: role, rest: '{id}' },
  'GET /v1/acl/roles': READ,
  'GET /v1/acl/templated-policies': READ,
  'GET /v1/acl/templated-policy/name/': { ...READ, rest: 'builtin/dns' },
  'POST /v1/acl/templated-policy/preview/': { ...READ, rest: 'builtin/node', body: { Name: 'far' } },
  'PUT /v1/acl/auth-method': { ...writeTo('auth-methods'), body: { ...CANARY_METHOD, Name: 'new' } },
  'GET /v1/acl/auth-method/': { ...READ, given: authMethod, rest: CANARY },
  'PUT /v1/acl/auth-method/': {
    ...writeTo('auth-methods'),
    given: authMethod,
    rest: CANARY,
    body: { ...CANARY_METHOD, Description: 'new' },
  },
  'DELETE /v1/acl/auth-method/': { ...writeTo('auth-methods'), given: authMethod, rest: CANARY },
  'GET /v1/acl/auth-methods': READ,
  'PUT /v1/acl/binding-rule': { ...writeTo('binding-rules'), given: authMethod, body: CANARY_BINDING },
  'GET /v1/acl/binding-rule/': { ...READ, given: bindingRule, rest: '{id}' },
  'PUT /v1/acl/binding-rule/': {
    ...writeTo('binding-rules'),
    given: bindingRule,
    rest: '{id}',
    body: { ...CANARY_BINDING, BindName: 'new' },
  },
  'DELETE /v1/acl/binding-rule/': { ...writeTo('binding-rules'), given: bindingRule, rest: '{id}' },
  'GET /v1/acl/binding-rules': READ,
  'POST /v1/acl/login': LOGIN,
  'POST /v1/acl/logout': { needs: [], fails: /wasn't created via login/ },
  'POST /v1/acl/oidc/auth-url': LOGIN,
  'POST /v1/acl/oidc/callback': LOGIN,
  'PUT /v1/internal/acl/import': {
    ...writeTo('policies'),
    body: { Policy: { ID: '1a9047ed-0000-4000-8000-000000000001', Name: 'imported' } },
  },
  'GET /v1/acl/replication': OPEN,
  'POST /v1/acl/rules/translate': { ...READ, body: { operator: 'read' } },
  'POST /v1/internal/acl/authorize': { needs: ['key:write a'], body: [{ Resource: 'key', Segment: 'a', Access: 'write' }], shows: 'true' },
  'GET /v1/acl/explain': [
    { ...READ, given: token, rest: '?resource=operator&accessor={id}' },
    { needs: [], rest: '?resource=operator' },
  ],
  'GET /v1/acl/learn': READ,
  'GET /v1/acl/learn/': { ...READ, given: learner, rest: '{id}' },
  'PUT /v1/acl/learn/': [
    { ...writeTo('learn'), given: token, rest: '{id}/start' },
    { ...writeTo('learn'), given: learner, rest: '{id}/stop' },
  ],
  'DELETE /v1/acl/learn/': { ...writeTo('learn'), given: learner, rest: '{id}' },
};
