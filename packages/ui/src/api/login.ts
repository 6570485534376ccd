import { messageOf } from '@lictor/base';
import type { AclAuthMethod, AclToken } from '@lictor/protocol/internal';
import { signal } from '@preact/signals';
import { linkIn, redirect } from './location.ts';
import { fetchAgent, fetchJson, inDatacenter } from './request.ts';
import { setToken } from './session.ts';

export type OidcMethod = Pick<AclAuthMethod, 'Name' | 'DisplayName'>;

/** What this tab remembers while the user is at the provider. */
interface PendingLogin {
  readonly AuthMethod: string;
  /** Ties the provider's answer to this tab, so that a link cannot sign its reader in as its author. */
  readonly State: string;
  /** Only this tab and the servers know it, so a code that leaks from an address is of no use. */
  readonly ClientNonce: string;
  /** The path that redeems the code, in the datacenter that has begun the login. */
  readonly target: string;
  readonly page: string;
}

/** The provider's answer, with the login that it belongs to, if this tab has begun it. */
export interface OidcCallback {
  readonly query: URLSearchParams;
  readonly login: PendingLogin | undefined;
}

const PENDING_KEY = 'lictor.login';
/** Consul's UI has the same address, so the settings of existing providers go on working. */
const CALLBACK_PATH = linkIn('oidc', 'callback');

/** Why the last sign-in through a provider, or the last sign-out, has failed. */
export const loginFailure = signal<string | undefined>(undefined);

export function listOidcMethods(): Promise<readonly OidcMethod[]> {
  return fetchJson<OidcMethod[]>(inDatacenter('/v1/internal/ui/oidc-auth-methods'));
}

/** Sends this tab to the provider. */
export async function beginOidcLogin(AuthMethod: string): Promise<void> {
  // Pages that come over plain HTTP have no `crypto.randomUUID`.
  const ClientNonce = crypto.getRandomValues(new Uint32Array(8)).join('-');
  const request = { AuthMethod, ClientNonce, RedirectURI: location.origin + CALLBACK_PATH };
  const url = new URL((await post<{ readonly AuthURL: string }>(inDatacenter('/v1/acl/oidc/auth-url'), request)).AuthURL);
  const State = url.searchParams.get('state');
  if (!State || !/^https?:$/.test(url.protocol)) throw new Error("The agent's answer is not the address of a provider.");
  const page = location.pathname + location.search;
  const login: PendingLogin = { AuthMethod, State, ClientNonce, target: inDatacenter('/v1/acl/oidc/callback'), page };
  sessionStorage.setItem(PENDING_KEY, JSON.stringify(login));
  location.assign(url);
}

/** Takes a provider's answer out of the address and the tab's history, and puts the page where the login began in its place. */
export function takeOidcCallback(): OidcCallback | undefined {
  if (location.pathname !== CALLBACK_PATH) return undefined;
  const query = new URLSearchParams(location.search);
  const pending = JSON.parse(sessionStorage.getItem(PENDING_KEY) ?? 'null') as PendingLogin | null;
  sessionStorage.removeItem(PENDING_KEY);
  redirect(pending?.page ?? linkIn());
  return { query, login: pending?.State === query.get('state') ? pending : undefined };
}

export async function finishOidcLogin({ query, login }: OidcCallback): Promise<void> {
  try {
    if (login === undefined) throw new Error('It was not begun in this tab.');
    if (query.has('error')) throw new Error(`The provider has refused: ${query.get('error_description') ?? query.get('error')}`);
    const { AuthMethod, State, ClientNonce, target } = login;
    setToken((await post<AclToken>(target, { AuthMethod, State, ClientNonce, Code: query.get('code') })).SecretID);
  } catch (error) {
    loginFailure.value = `The sign-in has failed. ${messageOf(error)}`;
  }
}

/**
 * Forgets the token at once, and then destroys it if a login has created it.
 * @param known the token, when the page has read it already
 */
export async function signOut(secret: string, known: Pick<AclToken, 'AuthMethod'> | undefined): Promise<void> {
  const [self, logout] = [inDatacenter('/v1/acl/token/self'), inDatacenter('/v1/acl/logout')];
  setToken('');
  try {
    const { AuthMethod } = known ?? (await fetchJson<AclToken>(self, {}, secret));
    // The request goes on when the user closes the tab right away.
    if (AuthMethod) await fetchAgent(logout, { method: 'POST', keepalive: true }, secret);
  } catch (error) {
    loginFailure.value = `You are signed out, but your token may still be valid. ${messageOf(error)}`;
  }
}

function post<Answer>(target: string, body: object): Promise<Answer> {
  return fetchJson<Answer>(target, { method: 'POST', body: JSON.stringify(body) });
}
