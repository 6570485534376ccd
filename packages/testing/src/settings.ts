// The settings that clusters in this process and clusters in containers apply in the same way.
import type { LictorClient } from '@lictor/sdk';

export type ServiceProtocol = 'tcp' | 'http' | 'http2' | 'grpc';

/** Enables ACLs with default deny. The agents use the management token for their own calls, so that they work from their start. */
export function aclConfig(managementToken: string): string {
  return `acl {
    enabled = true
    default_policy = "deny"
    tokens { initial_management = "${managementToken}" agent = "${managementToken}" }
  }`;
}

export async function setProtocol(client: LictorClient, Name: string, Protocol: ServiceProtocol): Promise<void> {
  const { value: entry } = await client.config.find('service-defaults', Name);
  await client.config.write({ ...entry, Kind: 'service-defaults', Name, Protocol });
}
