import { resolve } from 'node:path';

/** The command as it is installed: the bundle, or the sources in a clone that was not built. */
export const LICTOR_COMMAND = resolve(import.meta.dirname, '../../cli/bin/lictor');

/** The token that may do everything on an agent with `aclFlag`. */
export const MANAGEMENT_TOKEN = '5ec2e700-0000-4000-8000-000000000001';

/** The ports that agents of Lictor and of every Consul have, in the order in which `portFlags` takes them. */
export const AGENT_PORTS = ['http', 'dns', 'grpc', 'server', 'serf-lan', 'serf-wan'] as const;

export function portFlags(ports: readonly number[]): string[] {
  return AGENT_PORTS.map((name, position) => `-${name}-port=${ports[position] ?? 0}`);
}

/** Enables ACLs in a way that Consul 1.8.7 understands too. @param settings Further settings of the `acl` block */
export function aclFlag(settings: string): string {
  const tokens = `tokens { master = "${MANAGEMENT_TOKEN}" agent = "${MANAGEMENT_TOKEN}" }`;
  return `-hcl=primary_datacenter = "dc1" acl { enabled = true ${settings} ${tokens} }`;
}
