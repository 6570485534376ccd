import {
  type CaConfiguration,
  type CaConfigurationRequest,
  caConfigurationRequest,
  type CaRoots,
  type IssuedCert,
  type SignedAgentCert,
} from '../../api/index.ts';
import { guard, object, optional, string } from '../../schema/index.ts';
import { accessTo, checked, open, operatorWrite, required } from '../acl-rule.ts';
import { type MethodTable, nothing, READ, WRITE } from '../method-rules.ts';
import type { Read, Write } from '../reply.ts';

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

/** The RPC methods of the mesh's CA, `auto_encrypt` and `auto_config`. */
export interface ConnectCaContract {
  'ConnectCA.Roots': Read<object, CaRoots>;
  'ConnectCA.ConfigurationGet': Read<object, CaConfiguration>;
  'ConnectCA.ConfigurationSet': Write<CaConfigurationRequest, void>;
  /** Signs a PEM certificate request; the reply has no private key. */
  'ConnectCA.Sign': Write<{ readonly csr: string }, IssuedCert>;

  /**
   * Signs the certificate of a client agent that has no valid one. Servers accept it from callers without a certificate.
   */
  'AutoEncrypt.Sign': Write<{ readonly csr: string; readonly datacenter: string }, SignedAgentCert>;

  /** Gives a client agent with a valid intro token all that it needs to enter the cluster. The caller needs no certificate. */
  'AutoConfig.InitialConfiguration': Write<AutoConfigRequest, AutoConfigReply>;
  /** The current settings without the secrets, for a client whose intro token may have expired. */
  'AutoConfig.Settings': Read<{ readonly node: string }, AutoConfigSettings>;
}

export const CONNECT_CA_METHODS: MethodTable<ConnectCaContract> = {
  'ConnectCA.Roots': { ...READ, isRequest: nothing, acl: open },
  // The configuration can contain secrets (CVE-2020-28053).
  'ConnectCA.ConfigurationGet': { ...READ, isRequest: nothing, acl: operatorWrite },
  'ConnectCA.ConfigurationSet': { ...WRITE, isRequest: guard(caConfigurationRequest), acl: operatorWrite },
  'ConnectCA.Sign': {
    ...WRITE,
    isRequest: guard(object({ csr: string() })),
    acl: checked('write permission for the identity in the request'),
  },

  'AutoConfig.InitialConfiguration': {
    ...WRITE,
    isRequest: guard(object({ node: string(), datacenter: string(), jwt: string(), csr: optional(string()) })),
    // The intro token in the request takes the place of an ACL token.
    acl: open,
  },
  'AutoConfig.Settings': {
    ...READ,
    isRequest: guard(object({ node: string() })),
    acl: required(({ node }) => accessTo('node', 'write', node)),
  },

  'AutoEncrypt.Sign': {
    ...WRITE,
    isRequest: guard(object({ csr: string(), datacenter: string() })),
    acl: checked('node:write for the agent in the request'),
  },
};
