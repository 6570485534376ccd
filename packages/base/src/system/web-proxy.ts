import { BlockList, isIP } from 'node:net';
import { domainToASCII } from 'node:url';
import { splitHostPort } from '../host-port.ts';
import { lazyValue } from '../memoised.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Whether a NO_PROXY entry matches a target. `port` is always set, to the scheme's default if the URL has none. */
type Exclusion = (host: string, port: string) => boolean;

const DEFAULT_PORTS: Readonly<Record<string, string>> = { 'http:': '80', 'https:': '443' };
const loopback = lazyValue(() => {
  const list = new BlockList();
  list.addSubnet('127.0.0.0', 8, 'ipv4');
  list.addAddress('::1', 'ipv6');
  return list;
});

/**
 * The web proxy that a request to `url` goes through, by the machine's HTTP_PROXY, HTTPS_PROXY and NO_PROXY (or the same in lower case),
 * with the rules of Go's `golang.org/x/net/http/httpproxy`; undefined: none. Localhost and loopback addresses never go through a proxy.
 *
 * It applies only to requests to external services; nodes call each other directly.
 * @throws Error that names the variable with an unusable value
 */
export function webProxyFor(url: URL, environment: Environment = process.env): URL | undefined {
  const isSecure = url.protocol === 'https:';
  const name = variableOf(environment, isSecure ? 'HTTPS_PROXY' : 'HTTP_PROXY');
  if (name === undefined || isExcluded(url, environment)) return undefined;
  // A CGI script gets the request's `Proxy` header as HTTP_PROXY, so an attacker can set it (https://httpoxy.org).
  if (!isSecure && environment['REQUEST_METHOD'])
    throw new Error(`refusing to use ${name} in a CGI environment: REQUEST_METHOD is set (see https://golang.org/s/cgihttpproxy)`);
  return parseProxy(name, environment[name] ?? '');
}

/** The value of `Proxy-Authorization` for the credentials in a proxy's address; undefined without any. */
export function proxyAuthorization({ username, password }: URL): string | undefined {
  if (username === '' && password === '') return undefined;
  return `Basic ${Buffer.from(`${decodeURIComponent(username)}:${decodeURIComponent(password)}`).toString('base64')}`;
}

/** The value of the upper-case variable or, if that is empty, of the lower-case one. */
function variableOf(environment: Environment, name: string): string | undefined {
  return [name, name.toLowerCase()].find((each) => environment[each]);
}

function parseProxy(name: string, value: string): URL {
  const text = /^[a-z][a-z0-9+.-]*:\/\/[^/]/i.test(value.trim()) ? value.trim() : `http://${value.trim()}`;
  // The errors omit the value, because it can contain a password.
  if (!URL.canParse(text)) throw new Error(`${name} is not the address of a web proxy: expected http://HOST:PORT`);
  const proxy = new URL(text);
  if (proxy.protocol !== 'http:' && proxy.protocol !== 'https:')
    throw new Error(`${name} names a proxy that speaks ${proxy.protocol.slice(0, -1)}: only http and https proxies are supported`);
  try {
    proxyAuthorization(proxy);
  } catch (error) {
    throw new Error(`${name} has a user or password with a stray %: write it as %25`, { cause: error });
  }
  return proxy;
}

function isExcluded(url: URL, environment: Environment): boolean {
  const host = bare(url.hostname);
  if (host === 'localhost' || contains(loopback(), host)) return true;
  const port = url.port || (DEFAULT_PORTS[url.protocol] ?? '');
  const noProxy = environment[variableOf(environment, 'NO_PROXY') ?? ''] ?? '';
  return noProxy.split(',').some((entry) => parseExclusion(entry.trim().toLowerCase())(host, port));
}

/** Parses `*`, a CIDR range, or an address or domain with or without a port. Any other entry matches nothing. */
function parseExclusion(entry: string): Exclusion {
  if (entry === '*') return () => true;
  const range = parseRange(entry);
  if (range !== undefined) return (host) => contains(range, host);
  const parts = splitHostPort(entry);
  const [name, port] = typeof parts === 'string' ? [entry, ''] : [parts.host, parts.port];
  if (name === '') return () => false;
  const isPortCovered = (actual: string): boolean => port === '' || port === actual;
  if (isIP(bare(name)) !== 0) {
    const address = listOf(bare(name));
    return (host, actual) => isPortCovered(actual) && contains(address, host);
  }
  // `example.com` matches the domain and its subdomains; `.example.com` and `*.example.com` match only the subdomains.
  const suffix = name.startsWith('*.') ? name.slice(1) : name;
  const domain = domainToASCII(suffix.replace(/^\./, '')) || suffix;
  return (host, actual) =>
    isPortCovered(actual) && isIP(host) === 0 && (host.endsWith(`.${domain}`) || (!suffix.startsWith('.') && host === domain));
}

function parseRange(entry: string): BlockList | undefined {
  const [, address = '', bits = ''] = /^([^/]+)\/(\d{1,3})$/.exec(entry) ?? [];
  const family = isIP(address);
  if (family === 0 || Number(bits) > (family === 4 ? 32 : 128)) return undefined;
  const list = new BlockList();
  list.addSubnet(address, Number(bits), family === 4 ? 'ipv4' : 'ipv6');
  return list;
}

function listOf(address: string): BlockList {
  const list = new BlockList();
  list.addAddress(address, isIP(address) === 4 ? 'ipv4' : 'ipv6');
  return list;
}

function contains(list: BlockList, host: string): boolean {
  const family = isIP(host);
  return family !== 0 && list.check(host, family === 4 ? 'ipv4' : 'ipv6');
}

function bare(host: string): string {
  return host.replace(/^\[|\]$/g, '');
}
