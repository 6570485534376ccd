import { splitHostPort } from '@lictor/base';
import { CommandFailure, describeError } from '../../framework/command.ts';
import { stringFlag } from '../../framework/flag-types.ts';
import type { FlagValues } from '../../framework/flags.ts';
import { serverFlags } from '../../framework/http-flags.ts';
import type { Io } from '../../framework/io.ts';
import { askAdmin, readProxyStatus } from '../proxy/admin.ts';
import { builtInProxy } from './built-in.ts';
import { envoyProxy } from './envoy.ts';
import { isConfigDump } from './envoy-dump.ts';
import type { AdminProxy } from './examination.ts';

const DEFAULT_ADDRESS = 'localhost:19000';

export const adminProxyFlags = {
  ...serverFlags,
  'envoy-admin-endpoint': stringFlag(
    `Ask the Envoy or the built-in proxy whose admin endpoint is at this host:port. Also ENVOY_ADMIN_ENDPOINT. Default: ${DEFAULT_ADDRESS}.`,
    '',
    'address',
  ),
  'proxy-id': stringFlag('Of the proxies of a node proxy, ask the one with this ID.', '', 'id'),
} as const;

/** Finds out which kind of proxy is at the admin endpoint, and reads its configuration. @throws CommandFailure that begins with `context` */
export async function openAdminProxy(flags: FlagValues<typeof adminProxyFlags>, { env }: Io, context: string): Promise<AdminProxy> {
  const address = flags['envoy-admin-endpoint'] || env.ENVOY_ADMIN_ENDPOINT || DEFAULT_ADDRESS;
  const parts = splitHostPort(address);
  if (typeof parts === 'string') throw new CommandFailure(`Invalid Envoy Admin endpoint: ${parts}`);
  try {
    const { body } = await askAdmin(address, '/config_dump');
    if (isConfigDump(body)) return envoyProxy(address, body);
    const status = await readProxyStatus(address, flags['proxy-id']);
    if (!('Proxies' in status)) return builtInProxy(status, flags['proxy-id']);
    const ids = status.Proxies.map(({ ID }) => ID);
    // Of the proxies of a pod, only one makes calls.
    for (const id of isInSidecar(env) ? ids : []) {
      const own = await readProxyStatus(address, id);
      if (!('Proxies' in own) && (ids.length === 1 || own.Transparent || own.Upstreams.length > 0)) return builtInProxy(own, id);
    }
    throw new Error(`this is a node proxy, so -proxy-id must be one of: ${ids.join(', ')}`);
  } catch (error) {
    // For a name with several addresses, Node reports the failure of each.
    const cause: unknown = error instanceof AggregateError ? error.errors.at(-1) : error;
    throw new CommandFailure(`${context}: the admin endpoint at ${address}: ${describeError(cause)}`);
  }
}

/** Whether the command runs in the container of a pod's dataplane. */
export function isInSidecar(env: Io['env']): boolean {
  return Boolean(env.KUBERNETES_SERVICE_HOST && env.POD_UID);
}
