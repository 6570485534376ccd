import type { Cluster } from '@lictor/migrate';
import { CommandFailure, describeError } from '../../framework/command.ts';
import { type FlagValues, stringFlag } from '../../framework/flags.ts';
import { createHttpClient } from '../../framework/http-flags.ts';
import type { Io } from '../../framework/io.ts';

/** The flags for the connection to Consul. The usual flags and the variables `CONSUL_*` are those for Lictor. */
export const consulFlags = {
  'consul-http-addr': stringFlag(
    'The HTTP address of a Consul agent, in the same format as -http-addr. Required. The variables CONSUL_* do not apply to it.',
    '',
    'address',
  ),
  'consul-token': stringFlag('ACL token for Consul, with the policy global-management and no other.'),
  'consul-token-file': stringFlag('File that contains the Consul token. Overrides -consul-token.'),
  'consul-ca-file': stringFlag("PEM file with the authority that signed the certificate of Consul's agent. Default: this machine's CAs."),
  'consul-client-cert': stringFlag('PEM file with the certificate to present to Consul.'),
  'consul-client-key': stringFlag("PEM file with that certificate's key."),
  'consul-tls-server-name': stringFlag("Name or IP address that the certificate of Consul's agent must carry."),
} as const;

/** The caller closes the connection. @throws CommandFailure */
export function connectToConsul(flags: FlagValues<typeof consulFlags>, io: Io): Cluster & AsyncDisposable {
  if (flags['consul-http-addr'] === '') throw new CommandFailure('Name an agent of Consul with -consul-http-addr');
  const values = {
    'http-addr': flags['consul-http-addr'],
    token: flags['consul-token'],
    'token-file': flags['consul-token-file'],
    'ca-file': flags['consul-ca-file'],
    'ca-path': '',
    'client-cert': flags['consul-client-cert'],
    'client-key': flags['consul-client-key'],
    'tls-server-name': flags['consul-tls-server-name'],
  };
  try {
    const client = createHttpClient(values, { ...io, env: {} });
    return { name: 'Consul', client, [Symbol.asyncDispose]: () => client.close() };
  } catch (error) {
    throw new CommandFailure(`Error connecting to Consul: ${describeError(error)}`);
  }
}
