import { type Consistency, Secret } from '@lictor/protocol/internal';
import { type ClientConfig, configFromEnvironment, createClient, type LictorClient } from '@lictor/sdk';
import { readTokenFile } from '@lictor/sdk/internal';
import { booleanFlag, type FlagValues, stringFlag } from './flags.ts';
import { type Io, printError } from './io.ts';

/** The flags for the connection to the agent. Every command that calls an agent has them. */
export const clientFlags = {
  'http-addr': stringFlag(
    "Where the agent's HTTP API is: host:port, http://host:port, https://host:port or unix:///path. Also CONSUL_HTTP_ADDR. Default 127.0.0.1:8500.",
    '',
    'address',
  ),
  token: stringFlag('ACL token to send. Also CONSUL_HTTP_TOKEN. Default: the one that the agent was given.'),
  'token-file': stringFlag('File that holds the ACL token; wins over -token. Also CONSUL_HTTP_TOKEN_FILE.'),
  'ca-file': stringFlag(
    "PEM file with the authority that signed the agent's certificate. Also CONSUL_CACERT. Default: this machine's CAs.",
  ),
  'ca-path': stringFlag('Directory of such PEM files. Also CONSUL_CAPATH.'),
  'client-cert': stringFlag('PEM file with the certificate to present. Also CONSUL_CLIENT_CERT.'),
  'client-key': stringFlag("PEM file with that certificate's key. Also CONSUL_CLIENT_KEY."),
  'tls-server-name': stringFlag("Name or IP address that the agent's certificate must carry. Also CONSUL_TLS_SERVER_NAME."),
} as const;

/** The flags for the datacenter and the consistency, for commands that servers answer. */
export const serverFlags = {
  datacenter: stringFlag("Datacenter to ask. Default: the agent's own."),
  stale: booleanFlag('Let any server answer, not only the leader: quicker, possibly out of date. Reads only.'),
} as const;

/** Flags of Consul Enterprise. The agent refuses their values, as in Consul's open edition. */
export const tenancyFlags = {
  namespace: stringFlag('Of Consul Enterprise: the agent refuses it. Also CONSUL_NAMESPACE.'),
  partition: stringFlag('Of Consul Enterprise: the agent refuses it. Also CONSUL_PARTITION.'),
} as const;
export const partitionFlag = { partition: tenancyFlags.partition } as const;

export type ClientFlagValues = FlagValues<typeof clientFlags> & Partial<FlagValues<typeof serverFlags> & FlagValues<typeof tenancyFlags>>;

/**
 * Returns the configuration of the client. The token comes from -token-file, -token, or the environment's file or token, in this order.
 * @throws ConfigurationError
 */
export function clientConfig(values: ClientFlagValues, io: Io): ClientConfig {
  const fileToken = values['token-file'] === '' ? '' : readTokenFile(values['token-file']);
  const flagToken = fileToken || values.token;
  // Environment variables that a flag replaces are not read, because they may be invalid.
  const environment = configFromEnvironment({
    ...io.env,
    ...(flagToken === '' ? {} : { CONSUL_HTTP_TOKEN_FILE: '', CONSUL_HTTP_TOKEN: '' }),
    ...(values['http-addr'] === '' ? {} : { CONSUL_HTTP_ADDR: '' }),
  });
  const tls = environment.tls ?? {};
  return {
    ...environment,
    ...(values['http-addr'] === '' ? {} : { address: values['http-addr'] }),
    ...(flagToken === '' ? {} : { token: new Secret(flagToken), tokenSource: fileToken === '' ? 'flag' : 'flag-file' }),
    ...(values.datacenter ? { datacenter: values.datacenter } : {}),
    ...(values.namespace ? { namespace: values.namespace } : {}),
    ...(values.partition ? { partition: values.partition } : {}),
    tls: {
      ...tls,
      ...(values['ca-file'] === '' ? {} : { caFile: values['ca-file'] }),
      ...(values['ca-path'] === '' ? {} : { caPath: values['ca-path'] }),
      ...(values['client-cert'] === '' ? {} : { certFile: values['client-cert'] }),
      ...(values['client-key'] === '' ? {} : { keyFile: values['client-key'] }),
      ...(values['tls-server-name'] === '' ? {} : { serverName: values['tls-server-name'] }),
    },
  };
}

const TLS_FLAGS = ['ca-file', 'ca-path', 'client-cert', 'client-key', 'tls-server-name'] as const;

/** Creates the client. @throws ConfigurationError */
export function createHttpClient(values: ClientFlagValues, io: Io): LictorClient {
  const config = clientConfig(values, io);
  const client = createClient(config);
  const unused = TLS_FLAGS.filter((name) => values[name] !== '');
  if (unused.length > 0 && isPlain(config)) {
    const flags = unused.map((name) => `-${name}`).join(', ');
    printError(
      io,
      `Warning: the connection to the agent uses plain HTTP and ignores ${flags}. Use an address that begins with https:// to enable TLS.`,
    );
  }
  return client;
}

function isPlain({ address = '', ssl = false }: ClientConfig): boolean {
  return !ssl && !/^https:/i.test(address);
}

/** The consistency that -stale selects. */
export function consistencyOf(values: { readonly stale?: boolean }): { readonly consistency?: Consistency } {
  return values.stale ? { consistency: 'stale' } : {};
}
