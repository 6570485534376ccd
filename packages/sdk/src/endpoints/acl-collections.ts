import { apiPath, type HttpClient, type Parameters } from '../http.ts';
import type { Answer, QueryOptions, WriteOptions } from '../query.ts';
import type { ApiBindingRule, ApiToken, BindingRuleInput, ExpandedToken, TokenInput } from './acl-types.ts';

/** The operations that tokens, policies, roles, auth methods and binding rules share. */
export class AclCollection<Item, Input, Summary = Item> {
  protected readonly http: HttpClient;
  protected readonly singular: string;
  readonly #plural: string;

  /** `singular` and `plural` are the segments of the routes below /v1/acl. */
  constructor(http: HttpClient, singular: string, plural: string) {
    this.http = http;
    this.singular = singular;
    this.#plural = plural;
  }

  create(input: Input, options: WriteOptions = {}): Promise<Item> {
    return this.http.write('PUT', apiPath('acl', this.singular), input, options);
  }

  /** @throws ApiError when there is no such object: with status 403 for a token, as in Consul, and 404 for the others */
  read(id: string, options: QueryOptions = {}): Promise<Answer<Item>> {
    return this.http.query(apiPath('acl', this.singular, id), options);
  }

  /** Replaces the object: fields that `input` lacks become empty. */
  update(id: string, input: Input, options: WriteOptions = {}): Promise<Item> {
    return this.http.write('PUT', apiPath('acl', this.singular, id), input, options);
  }

  async delete(id: string, options: WriteOptions = {}): Promise<void> {
    await this.http.text('DELETE', apiPath('acl', this.singular, id), options);
  }

  list(options: QueryOptions = {}): Promise<Answer<readonly Summary[]>> {
    return this.listWhere({}, options);
  }

  protected listWhere(parameters: Parameters, options: QueryOptions): Promise<Answer<readonly Summary[]>> {
    return this.http.list(apiPath('acl', this.#plural), { ...options, parameters });
  }
}

/** Policies and roles, which have a unique name besides their ID. */
export class NamedAclCollection<Item, Input, Summary = Item> extends AclCollection<Item, Input, Summary> {
  findByName(name: string, options: QueryOptions = {}): Promise<Answer<Item | undefined>> {
    return this.http.find(apiPath('acl', this.singular, 'name', name), options);
  }
}

export interface TokenListOptions extends QueryOptions {
  /** Lists only the tokens that link to the policy with this ID. Default: all tokens. */
  readonly policyId?: string;
  /** Lists only the tokens that link to the role with this ID. Default: all tokens. */
  readonly roleId?: string;
  /** Lists only the tokens that logins to this auth method have created. Default: all tokens. */
  readonly authMethod?: string;
  /** Lists only the tokens that have the identity of this service. Default: all tokens. */
  readonly serviceName?: string;
}

/** Tokens, by their accessor ID. */
export class TokenCollection extends AclCollection<ApiToken, TokenInput> {
  /** Returns the token of the request. It needs no permission. */
  self(options: QueryOptions = {}): Promise<Answer<ApiToken>> {
    return this.read('self', options);
  }

  /** Returns a token with the contents of its policies and roles. */
  readExpanded(accessorId: string, options: QueryOptions = {}): Promise<Answer<ExpandedToken>> {
    return this.http.query(apiPath('acl', 'token', accessorId), { ...options, parameters: { expanded: true } });
  }

  /** Creates a token with the same permissions and a new secret. An empty `description` keeps that of the original. */
  clone(accessorId: string, description = '', options: WriteOptions = {}): Promise<ApiToken> {
    return this.http.write('PUT', apiPath('acl', 'token', accessorId, 'clone'), { Description: description }, options);
  }

  override list(options: TokenListOptions = {}): Promise<Answer<readonly ApiToken[]>> {
    const { policyId, roleId, authMethod, serviceName } = options;
    return this.listWhere({ policy: policyId, role: roleId, authmethod: authMethod, servicename: serviceName }, options);
  }
}

export class BindingRuleCollection extends AclCollection<ApiBindingRule, BindingRuleInput> {
  override list(options: QueryOptions & { readonly authMethod?: string } = {}): Promise<Answer<readonly ApiBindingRule[]>> {
    return this.listWhere({ authmethod: options.authMethod || undefined }, options);
  }
}
