import type { PolicyInput, TokenInput } from '@lictor/sdk';
import { type Cluster, type ClusterNode, OPERATOR } from './cluster.ts';

/** A token that `init` manages. */
export interface Grant {
  /** The subfolder and the file in it that have the secret. */
  readonly holder: string;
  readonly file: string;
  readonly token: TokenInput;
}

/** The subfolder of a node with the definition and the token of each of its services. */
export const SERVICES = 'services';
export const NODE_PROXY_TOKEN = 'node-proxy.token';

export const MANAGEMENT_GRANT: Grant = {
  holder: OPERATOR,
  file: 'management.token',
  token: { Description: 'Operator', Policies: [{ Name: 'global-management' }] },
};

/** The node proxy's own token only lists the proxies. Each of them acts with the token of its service. */
export const NODE_PROXY_POLICY = {
  Name: 'lictor-node-proxy',
  Description: 'Lets a node proxy list the proxies of its agent',
  Rules: 'service_prefix "" {\n  policy     = "read"\n  intentions = "deny"\n}\n',
} satisfies PolicyInput;

/** Nodes share no token, so that those of one node can be deleted alone. */
export function nodeGrantsOf({ datacenter }: Cluster, { name }: ClusterNode): readonly Grant[] {
  return [
    { file: 'agent.token', token: { Description: `Agent of ${name}`, NodeIdentities: [{ NodeName: name, Datacenter: datacenter }] } },
    { file: 'dns.token', token: { Description: `DNS of ${name}`, TemplatedPolicies: [{ TemplateName: 'builtin/dns' }] } },
    { file: NODE_PROXY_TOKEN, token: { Description: `Node proxy of ${name}`, Policies: [{ Name: NODE_PROXY_POLICY.Name }] } },
  ].map((grant) => ({ ...grant, holder: name }));
}

export function serviceGrantOf({ datacenter }: Cluster, { name }: ClusterNode, service: string): Grant {
  const token = { Description: `Service ${service} on ${name}`, ServiceIdentities: [{ ServiceName: service, Datacenters: [datacenter] }] };
  return { holder: name, file: `${SERVICES}/${service}.token`, token };
}
