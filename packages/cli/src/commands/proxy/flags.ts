import { parseUpstreamFlag, type UpstreamConfig } from '@lictor/proxy/internal';
import { describeError } from '../../framework/command.ts';
import { booleanFlag, durationFlag, type Flag, FlagError, type FlagValues, listFlag, stringFlag } from '../../framework/flags.ts';
import { serverFlags } from '../../framework/http-flags.ts';

const upstreamFlag: Flag<ReadonlyMap<string, UpstreamConfig>> = {
  usage:
    'Connect a local port to a service: name:port or name:address:port. Write name.query for a prepared query. May be given more than once.',
  placeholder: 'name:addr',
  initial: new Map(),
  parse: (text, previous) => {
    try {
      const upstream = parseUpstreamFlag(text);
      return new Map([...previous, [upstream.service, upstream]]);
    } catch (error) {
      throw new FlagError(describeError(error));
    }
  },
};

/** The flags of `connect proxy` and `proxy run`. */
export const proxyFlags = {
  'sidecar-for': stringFlag(
    'Run the sidecar of the local service instance with this ID. Exactly one proxy must be registered for it. Also CONNECT_SIDECAR_FOR.',
    '',
    'id',
  ),
  'proxy-id': stringFlag('Run the proxy that is registered with this ID at the local agent. Also CONNECT_PROXY_ID.', '', 'id'),
  service: stringFlag('Run a proxy for the service with this name. It does not need to be registered.', '', 'name'),
  upstream: upstreamFlag,
  listen: stringFlag('Accept mTLS connections on this address. Requires -service and -service-addr.', '', 'address'),
  'service-addr': stringFlag('Forward inbound connections to the service at this address. Requires -listen.', '', 'address'),
  register: booleanFlag('Register the proxy at the local agent while it runs. Requires -service and -listen.'),
  'register-id': stringFlag('Add this suffix to the registered ID, to distinguish several proxies of one service.', '', 'suffix'),
  'log-level': stringFlag('Set the log level: trace, debug, info, warn or error. Default: info.', 'INFO', 'level'),
  'log-json': booleanFlag('Write the log as JSON lines.'),
  'admin-addr': stringFlag('Serve /metrics, /ready and /status at this host:port.', '', 'address'),
  'prometheus-addr': stringFlag('This is another name for -admin-addr.', '', 'address'),
  'access-log': stringFlag('Append a JSON line to this file for each finished stream or request. Use - for standard output.', '', 'file'),
  'drain-timeout': durationFlag(
    'Wait this long for open streams before stopping. A second signal stops the proxy at once. Default: 30s.',
    30_000,
  ),
  revocation: stringFlag(
    'Set what a new deny rule does to open connections: live closes them, new-connections keeps them open. Default: live.',
    'live',
    'mode',
  ),
  'pprof-addr': stringFlag("Serve V8's profiles below /debug/pprof/ at this host:port, without a token.", '', 'address'),
  ...serverFlags,
} as const;

/** The flags with which `connect proxy` is a node proxy. */
export const nodeProxyFlags = {
  all: booleanFlag(
    'Run every sidecar and gateway that is registered at the local agent in this one process, and follow the registrations.',
  ),
  except: listFlag('With -all, exclude the service with this name or the proxy with this ID. May be given more than once.', 'name'),
  'token-dir': stringFlag(
    'With -all, take the ACL token of each service from the file SERVICE.token in this folder, if there is one.',
    '',
    'folder',
  ),
} as const;

/** The flags with which `connect proxy` replaces its process. */
export const handoverFlags = {
  'handover-timeout': durationFlag(
    'After SIGUSR2, wait this long for the new process to be ready. On timeout, keep serving. Default: 30s.',
    30_000,
  ),
  'pid-file': stringFlag('Write the PID of the serving process to this file. A handover updates it.', '', 'file'),
} as const;

export type ProxyFlagValues = FlagValues<typeof proxyFlags>;
