/** The engine's address without `DOCKER_HOST`. */
const DEFAULT_HOST = process.platform === 'win32' ? 'npipe:////./pipe/docker_engine' : 'unix:///var/run/docker.sock';

export interface EngineAddress {
  readonly target: { readonly socketPath: string } | { readonly host: string; readonly port: number };
  /** The prefix of every path. */
  readonly basePath: string;
}

/**
 * Parses a value of `DOCKER_HOST`: `unix://PATH`, `npipe://PATH` or `tcp://HOST:PORT[/PATH]`, or empty for the default.
 * @throws Error for anything else
 */
export function parseEngineAddress(text: string): EngineAddress {
  const host = text === '' ? DEFAULT_HOST : text;
  const [, scheme, rest = ''] = /^([a-z]+):\/\/(.+)$/.exec(host) ?? [];
  if (scheme === 'unix' || scheme === 'npipe') return { target: { socketPath: rest }, basePath: '' };
  if (scheme !== 'tcp' || !URL.canParse(`http://${rest}`)) throw new Error(`unable to parse docker host \`${host}\``);
  const { hostname, port, pathname } = new URL(`http://${rest}`);
  const target = { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port === '' ? 80 : port) };
  return { target, basePath: pathname.replace(/\/$/, '') };
}
