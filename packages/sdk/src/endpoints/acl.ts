import type {
  AclExplanation,
  AclLearning,
  AclLoginRequest,
  AclReplicationStatus,
  AclResource,
  OidcAuthUrlRequest,
  OidcCallbackRequest,
} from '@lictor/protocol/internal';
import { apiPath } from '../http.ts';
import type { Answer, QueryOptions, WriteOptions } from '../query.ts';
import { AclCollection, BindingRuleCollection, NamedAclCollection, TokenCollection } from './acl-collections.ts';
import type {
  ApiAuthMethod,
  ApiPolicy,
  ApiPolicyTemplate,
  ApiRole,
  ApiToken,
  AuthMethodInput,
  AuthMethodSummary,
  PolicyInput,
  PolicySummary,
  RoleInput,
  TemplateVariables,
} from './acl-types.ts';
import { EndpointGroup, type Sparse } from './endpoint-group.ts';

/** /v1/acl */
export class AclApi extends EndpointGroup {
  readonly tokens = new TokenCollection(this.http, 'token', 'tokens');
  readonly policies = new NamedAclCollection<ApiPolicy, PolicyInput, PolicySummary>(this.http, 'policy', 'policies');
  readonly roles = new NamedAclCollection<ApiRole, RoleInput>(this.http, 'role', 'roles');
  /** The auth methods, which have no ID and are selected by their name. */
  readonly authMethods = new AclCollection<ApiAuthMethod, AuthMethodInput, AuthMethodSummary>(this.http, 'auth-method', 'auth-methods');
  readonly bindingRules = new BindingRuleCollection(this.http, 'binding-rule', 'binding-rules');
  readonly learn = new AclLearningApi(this.http);

  /** Creates the first management token, which works once in a cluster. @param secretId a UUID; random when empty */
  bootstrap(secretId = '', options: WriteOptions = {}): Promise<ApiToken> {
    return this.http.write('PUT', apiPath('acl', 'bootstrap'), secretId === '' ? undefined : { BootstrapSecret: secretId }, options);
  }

  replication(options: QueryOptions = {}): Promise<Answer<AclReplicationStatus>> {
    return this.http.query(apiPath('acl', 'replication'), options);
  }

  /** Exchanges the bearer token of an auth method for a token. */
  login(request: Sparse<AclLoginRequest, 'Meta'>, options: WriteOptions = {}): Promise<ApiToken> {
    return this.http.write('POST', apiPath('acl', 'login'), request, options);
  }

  /** Deletes the token of the request, which a login must have created. */
  async logout(options: WriteOptions = {}): Promise<void> {
    await this.http.text('POST', apiPath('acl', 'logout'), options);
  }

  /** Begins an OIDC login, and returns the provider's address for the user's browser. */
  async oidcAuthUrl(request: Sparse<OidcAuthUrlRequest, 'Meta' | 'ClientNonce'>, options: WriteOptions = {}): Promise<string> {
    return (await this.http.write<{ readonly AuthURL: string }>('POST', apiPath('acl', 'oidc', 'auth-url'), request, options)).AuthURL;
  }

  /** Completes an OIDC login with the parameters of the provider's redirect. */
  oidcCallback(request: Sparse<OidcCallbackRequest, 'ClientNonce'>, options: WriteOptions = {}): Promise<ApiToken> {
    return this.http.write('POST', apiPath('acl', 'oidc', 'callback'), request, options);
  }

  /** Returns the templates of templated policies by their name. */
  templates(options: QueryOptions = {}): Promise<Answer<Readonly<Record<string, ApiPolicyTemplate>>>> {
    return this.http.query(apiPath('acl', 'templated-policies'), options);
  }

  template(name: string, options: QueryOptions = {}): Promise<Answer<ApiPolicyTemplate>> {
    return this.http.query(apiPath('acl', 'templated-policy', 'name', name), options);
  }

  /** Returns the policy that a template stands for with these variables. */
  previewTemplate(name: string, variables: TemplateVariables = {}, options: WriteOptions = {}): Promise<ApiPolicy> {
    return this.http.write('POST', apiPath('acl', 'templated-policy', 'preview', name), variables, options);
  }

  /** Converts rules from the syntax before Consul 1.4. */
  async translateRules(rules: string, options: WriteOptions = {}): Promise<string> {
    return (await this.http.text('POST', apiPath('acl', 'rules', 'translate'), { ...options, body: rules, contentType: 'text/plain' }))
      .text;
  }

  /** Converts the rules of a legacy token. Only old versions of Consul have such tokens. */
  async translateToken(accessorId: string, options: QueryOptions = {}): Promise<string> {
    return (await this.http.text('GET', apiPath('acl', 'rules', 'translate', accessorId), options)).text;
  }

  /**
   * Returns the rule that decides the access to an object, for the request's token or the one that `accessorId` names. Only Lictor has this
   * endpoint.
   */
  explain(
    resource: AclResource,
    name = '',
    options: QueryOptions & { readonly accessorId?: string } = {},
  ): Promise<Answer<AclExplanation>> {
    return this.http.query(apiPath('acl', 'explain'), { ...options, parameters: { resource, name, accessor: options.accessorId } });
  }
}

/**
 * /v1/acl/learn: the permissions that the requests of tokens have needed in learning mode or log-only mode. Only Lictor has these
 * endpoints.
 */
export class AclLearningApi extends EndpointGroup {
  /** Starts recording the permissions that a token uses and those that it is denied. The token gains no permission. */
  async start(accessorId: string, options: WriteOptions = {}): Promise<void> {
    await this.http.text('PUT', apiPath('acl', 'learn', accessorId, 'start'), options);
  }

  /** Stops recording and keeps the record. */
  async stop(accessorId: string, options: WriteOptions = {}): Promise<void> {
    await this.http.text('PUT', apiPath('acl', 'learn', accessorId, 'stop'), options);
  }

  /** Deletes the record. */
  async clear(accessorId: string, options: WriteOptions = {}): Promise<void> {
    await this.http.text('DELETE', apiPath('acl', 'learn', accessorId), options);
  }

  find(accessorId: string, options: QueryOptions = {}): Promise<Answer<AclLearning | undefined>> {
    return this.http.find(apiPath('acl', 'learn', accessorId), options);
  }

  list(options: QueryOptions = {}): Promise<Answer<readonly AclLearning[]>> {
    return this.http.list(apiPath('acl', 'learn'), options);
  }
}
