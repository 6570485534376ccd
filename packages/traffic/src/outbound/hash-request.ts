import { hashText, type Random } from '@lictor/base';
import { NS_PER_MS, type Warn } from '@lictor/mesh/internal';
import { type ChainLoadBalancer, HTTP_TOKEN } from '@lictor/protocol/internal';
import type { HttpLayer, HttpRequest } from '../http/exchange.ts';
import type { HeaderList } from '../http/headers.ts';
import { cookieValues, queryValue, requestHeaderValues } from '../http/read-request.ts';
import { EditedResponse } from './edited-response.ts';

type HashPolicy = NonNullable<ChainLoadBalancer['HashPolicies']>[number];
/** Reads the value to hash from a request. A reader that generates a cookie adds it to `responseHeaders`. */
type KeyReader = (request: HttpRequest, responseHeaders: HeaderList) => string | undefined;

const COOKIE_PATH = /^[ -:<-~]*$/;

/** Returns a layer that sets `notes.hash`, by which the balancer picks the instance, or undefined when there are no hash policies. */
export function hashLayer(balancer: ChainLoadBalancer | undefined, random: Random, warn: Warn): HttpLayer | undefined {
  const policies = (balancer?.HashPolicies ?? []).map((policy) => ({ read: keyReader(policy, random, warn), isTerminal: policy.Terminal }));
  if (policies.length === 0) return undefined;
  return (next) => (request, response) => {
    const cookies: HeaderList = [];
    let hash: number | undefined;
    for (const { read, isTerminal } of policies) {
      const key = read(request, cookies);
      if (key !== undefined) hash = hashText(key, hash);
      if (isTerminal === true && hash !== undefined) break;
    }
    request.notes.hash = hash;
    return next(request, cookies.length === 0 ? response : new EditedResponse(response, (headers) => void headers.push(...cookies)));
  };
}

function keyReader({ SourceIP, Field, FieldValue: name = '', CookieConfig }: HashPolicy, random: Random, warn: Warn): KeyReader {
  if (SourceIP === true) return ({ caller, notes }) => notes.forwardedFor ?? caller.host;
  if (Field === 'cookie') return cookieReader(name, CookieConfig, random, warn);
  if (Field === 'query_parameter') return ({ target }) => queryValue(target, name);
  const header = name.toLowerCase();
  return (request) => {
    // All values of a repeated header are hashed. They are sorted, so that their order does not matter.
    const values = requestHeaderValues(request, header);
    return values.length > 1 ? values.toSorted().join('\n') : values[0];
  };
}

function cookieReader(name: string, config: HashPolicy['CookieConfig'], random: Random, warn: Warn): KeyReader {
  const { Session = false, TTL = 0, Path = '' } = config ?? {};
  const readOnly: KeyReader = ({ headers }) => findCookie(headers, name);
  if (!Session && TTL <= 0) return readOnly;
  if (!HTTP_TOKEN.test(name) || !COOKIE_PATH.test(Path)) {
    warn(`cookie ${JSON.stringify(name)}: its name or path has a character that a cookie cannot hold`);
    return readOnly;
  }
  const attributes = `${TTL > 0 ? `; Max-Age=${Math.ceil(TTL / NS_PER_MS / 1000)}` : ''}${Path === '' ? '' : `; Path=${Path}`}; HttpOnly`;
  return ({ headers }, responseHeaders) => {
    const sent = findCookie(headers, name);
    if (sent !== undefined) return sent;
    const value = Buffer.from(random.bytes(8)).toString('hex');
    responseHeaders.push('set-cookie', `${name}="${value}"${attributes}`);
    return value;
  };
}

function findCookie(headers: HeaderList, name: string): string | undefined {
  return cookieValues(headers, name)[0]?.replace(/^"(.*)"$/, '$1') || undefined;
}
