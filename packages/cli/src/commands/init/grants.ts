import type { PolicyInput, TokenInput } from '@lictor/sdk';
import type { Cluster, ClusterNode } from './cluster.ts';

export interface NodeToken {
  /** The file in the node's folder that has the secret. */
  readonly file: string;
  readonly token: TokenInput;
}

/** The node proxy's own token only lists the proxies. Each of them acts with the token of its service. */
export const NODE_PROXY_POLICY = {
  Name: 'lictor-node-proxy',
  Description: 'Lets a node proxy list the proxies of its agent',
  Rules: 'service_prefix "" {\n  policy     = "read"\n  intentions = "deny"\n}\n',
} satisfies PolicyInput;

/** Nodes share no token, so that those of one node can be deleted alone. */
export function tokensOf({ datacenter }: Cluster, { name }: ClusterNode): readonly NodeToken[] {
  return [
    { file: 'agent.token', token: { Description: `Agent of ${name}`, NodeIdentities: [{ NodeName: name, Datacenter: datacenter }] } },
    { file: 'dns.token', token: { Description: `DNS of ${name}`, TemplatedPolicies: [{ TemplateName: 'builtin/dns' }] } },
    { file: 'node-proxy.token', token: { Description: `Node proxy of ${name}`, Policies: [{ Name: NODE_PROXY_POLICY.Name }] } },
  ];
}
