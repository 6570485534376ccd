export interface ClusterOptions {
  /** The number of servers: 1, 3 or 5. Default 3. */
  readonly servers?: number;
  /** The number of client agents. Default 0. */
  readonly clients?: number;
  /** The image. Default: the one in `LICTOR_IMAGE`, or `lictor:dev`. */
  readonly image?: string;
  /** The name of the datacenter. Default `dc1`. */
  readonly datacenter?: string;
  /** Whether agents use mutual TLS between each other. Gossip is always encrypted. Default true. */
  readonly tls?: boolean;
  /** With true, ACLs and intentions deny by default, and `client()` and `lictor()` use `cluster.managementToken`. Default false. */
  readonly acl?: boolean;
  /** Additional configuration of every agent, which takes precedence. Default: none. */
  readonly config?: Readonly<Record<string, unknown>>;
}

export type CompleteClusterOptions = Required<Omit<ClusterOptions, 'image'>> & Pick<ClusterOptions, 'image'>;

const MAX_SERVERS = 7;
const MAX_CLIENTS = 100;

/** Adds the defaults. @throws RangeError for an invalid number of agents */
export function completeOptions(options: ClusterOptions): CompleteClusterOptions {
  const { servers = 3, clients = 0, datacenter = 'dc1', tls = true, acl = false, config = {}, image } = options;
  requireCount('servers', servers, 1, MAX_SERVERS);
  requireCount('clients', clients, 0, MAX_CLIENTS);
  return { servers, clients, datacenter, tls, acl, config, ...(image !== undefined && { image }) };
}

function requireCount(name: string, count: number, least: number, most: number): void {
  if (!Number.isInteger(count) || count < least || count > most)
    throw new RangeError(`${name} must be a whole number from ${least} to ${most}, not ${count}`);
}
