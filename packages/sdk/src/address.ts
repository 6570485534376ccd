import { ConfigurationError } from './errors.ts';

/** The address of an agent's HTTP API. */
export interface Address {
  /** The scheme, host and port, such as `http://127.0.0.1:8500`. With a Unix socket, the host is a placeholder. */
  readonly origin: string;
  /** Path prefix of a reverse proxy in front of the agent, without the trailing slash; usually empty. */
  readonly pathPrefix: string;
  /** Path of a Unix domain socket, which is used instead of the host. */
  readonly socketPath?: string;
  /** The address as error messages show it: `127.0.0.1:8500` or the socket's path. */
  readonly display: string;
}

export const DEFAULT_ADDRESS = '127.0.0.1:8500';
const HOST_AND_PORT = /^(\[[0-9a-fA-F:.]+(%25[\w.-]+)?\]|[^\s:/?#@[\]]+)(:\d{1,5})?$/;
const PORT_ALONE = /^:\d{1,5}$/;

/**
 * Parses `host:port`, `:port` (this machine), `http://host:port[/prefix]`, `https://...` and `unix:///path`. A scheme can enable TLS but not
 * disable it: `forceTls` (CONSUL_HTTP_SSL) takes precedence over `http://`.
 * @throws ConfigurationError
 */
export function parseAddress(text: string, forceTls = false): Address {
  const separator = text.indexOf('://');
  const scheme = separator < 0 ? '' : text.slice(0, separator).toLowerCase();
  const rest = separator < 0 ? text : text.slice(separator + 3);
  if (scheme === 'unix') {
    if (rest === '') throw new ConfigurationError('a unix:// address needs a path');
    return { origin: `${forceTls ? 'https' : 'http'}://localhost`, pathPrefix: '', socketPath: rest, display: rest };
  }
  if (scheme !== '' && scheme !== 'http' && scheme !== 'https') {
    throw new ConfigurationError(`Unknown protocol scheme: ${scheme}`);
  }
  const slash = rest.indexOf('/');
  const display = slash < 0 ? rest : rest.slice(0, slash);
  const host = PORT_ALONE.test(display) ? `127.0.0.1${display}` : display;
  if (!HOST_AND_PORT.test(host) || !URL.canParse(`http://${host}`)) throw new ConfigurationError(`invalid address ${JSON.stringify(text)}`);
  const pathPrefix = slash < 0 ? '' : rest.slice(slash).replace(/\/+$/, '');
  if (!/^[\x21-\x7e]*$/.test(pathPrefix)) throw new ConfigurationError(`invalid address ${JSON.stringify(text)}`);
  const secure = forceTls || scheme === 'https';
  return { origin: `${secure ? 'https' : 'http'}://${host}`, pathPrefix, display };
}
