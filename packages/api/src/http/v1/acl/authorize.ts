import { type Authorizer, hasNames, unobserved } from '@lictor/mesh/internal';
import { ACL_RESOURCES, type AclResource, type RequiredAccess, schema } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import { badRequest } from '../../errors.ts';
import * as openApi from '../../openapi/operation.ts';
import { metaHeaders, type Reply, valueReply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { readOptions } from '../../request/read-options.ts';
import { confirmToken } from '../../routing/authorize.ts';
import { acl, type Route } from '../../routing/route.ts';
import { readAclBody } from './common.ts';

const EXPLAIN_ACCESS: openApi.Operation = {
  id: 'explainAccess',
  summary: 'Explain what a token may do with an object',
  parameters: [
    openApi.required('resource', 'The kind of the object.', openApi.enumOf(...ACL_RESOURCES)),
    openApi.query('name', 'The name of the object.'),
    openApi.query('accessor', "The token to explain; by default the request's own."),
    openApi.dc,
  ],
  answer: openApi.named('AclExplanation'),
};

/** Endpoints that say what a token may do. Asking does not use a permission, so learning mode does not record these requests. */
export const aclAuthorizeRoutes = [
  { method: 'POST', path: '/v1/internal/acl/authorize', acl: acl.none, handle: authorize, isRead: true },
  { method: 'GET', path: '/v1/acl/explain', acl: acl.server('acl', 'read'), handle: explain, openApi: EXPLAIN_ACCESS },
] as const satisfies readonly Route[];

const MAX_QUESTIONS = 64;
const question = schema.object({ Resource: schema.string(), Segment: schema.string(), Access: schema.string() });
const authorizeRequest = schema.list(question);

async function authorize(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const sent = await readAclBody(request, authorizeRequest);
  if (sent.length > MAX_QUESTIONS) throw badRequest(`Refusing to process more than ${MAX_QUESTIONS} authorizations at once`);
  const decide = request.datacenter === request.config.datacenter ? decideHere : decideRemotely;
  const allowed = await decide(sent.map(parseQuestion), request, deps);
  const answers = sent.map(({ Resource, Segment, Access }, position) => ({
    Resource,
    Segment: Segment || undefined,
    Access,
    Allow: allowed[position],
  }));
  return valueReply(request, answers);
}

function parseQuestion({ Resource, Segment, Access }: schema.Infer<typeof question>): RequiredAccess {
  const resource = parseResource(Resource);
  const segment = hasNames(resource) ? Segment : '';
  const access = Access.toLowerCase();
  if (access === 'read' || access === 'write' || (resource === 'key' && access === 'list')) return { resource, segment, access };
  if (resource === 'key' && access === 'write-prefix') return { resource, segment, access: 'write', isPrefix: true };
  throw badRequest(`Invalid access level for ${resource} resource: ${Access}`);
}

async function decideHere(questions: readonly RequiredAccess[], { token }: ApiRequest, deps: ApiDeps): Promise<boolean[]> {
  const decide = (rules: Authorizer): boolean[] =>
    questions.map(({ resource, segment, access, isPrefix }) =>
      isPrefix === true ? rules.allowsPrefix(resource, segment, access) : rules.allows(resource, segment, access),
    );
  const allowed = decide(unobserved(await (deps.permissions?.resolve(token) ?? confirmToken(token, deps))));
  // A denial is confirmed with the leader, because the rule that allows the access may have been written a moment ago.
  return allowed.includes(false) && deps.permissions !== undefined ? decide(unobserved(await deps.permissions.confirm(token))) : allowed;
}

/** Only the servers of the other datacenter know its default policy and its local tokens. */
function decideRemotely(questions: readonly RequiredAccess[], { token, datacenter }: ApiRequest, deps: ApiDeps): Promise<boolean[]> {
  if (questions.some(({ isPrefix }) => isPrefix))
    throw badRequest(`The access write-prefix can only be asked of an agent in ${datacenter}`);
  return Promise.all(
    questions.map(async ({ resource, segment, access }) => {
      const { value } = await deps.server.call('ACL.Explain', { id: '', resource, segment }, { token, datacenter });
      return value.Decisions.some(({ Access, Allow }) => Access === access && Allow);
    }),
  );
}

async function explain(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const { query } = request;
  const options = readOptions(request);
  const asked = { id: query.get('accessor'), segment: query.get('name'), resource: parseResource(query.get('resource')) };
  const { value, meta } = await deps.server.call('ACL.Explain', asked, options);
  return valueReply(request, value, metaHeaders(meta));
}

function parseResource(text: string): AclResource {
  const resource = ACL_RESOURCES.find((each) => each === text);
  if (resource === undefined) throw badRequest(`Invalid ACL resource requested: ${JSON.stringify(text)}`);
  return resource;
}
