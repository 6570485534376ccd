import { option } from './types.ts';

export const nodeProxyOptions = [
  option('node_proxy.enabled', 'bool', 'Serve the registered sidecars and gateways inside the agent.', { default: false }),
  option('node_proxy.except', 'strings', 'Leave the services with these names, and the proxies with these IDs, to other proxies.'),
  option('node_proxy.admin_addr', 'string', 'Serve `/metrics`, `/ready` and `/status` of the node proxy at this `host:port`.'),
] as const;
