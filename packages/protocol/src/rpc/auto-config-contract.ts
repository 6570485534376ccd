import type { SignedAgentCert } from '../api/index.ts';
import type { Read, Write } from './reply.ts';

/**
 * Options of a client agent by their dotted keys, such as `acl.default_policy`, with values as in a JSON configuration file. A client ignores
 * the keys that it does not know.
 */
export type AutoConfigSettings = Readonly<Record<string, unknown>>;

export interface AutoConfigRequest {
  readonly node: string;
  readonly datacenter: string;
  /** The intro token. */
  readonly jwt: string;
  /** The certificate request (PEM) for the node's agent. Without it the reply has no certificate. */
  readonly csr?: string | undefined;
}

export interface AutoConfigReply {
  readonly Settings: AutoConfigSettings;
  /** The gossip key and the agent's token, as far as the cluster has them. */
  readonly Secrets: AutoConfigSettings;
  readonly Certificate?: SignedAgentCert;
}

/** The methods of `auto_config`. */
export interface AutoConfigContract {
  /** Gives a client agent with a valid intro token all that it needs to enter the cluster. The caller needs no certificate. */
  'AutoConfig.InitialConfiguration': Write<AutoConfigRequest, AutoConfigReply>;
  /** The current settings without the secrets, for a client whose intro token may have expired. */
  'AutoConfig.Settings': Read<{ readonly node: string }, AutoConfigSettings>;
}
