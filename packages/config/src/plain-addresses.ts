/**
 * Removes addresses that request the members from a cloud's API (`provider=aws secret_access_key=x`), which is not supported. As host names
 * they would send their credentials to logs and name servers.
 */
export function plainAddresses(addresses: readonly string[]): readonly string[] {
  return addresses.filter((address) => !address.includes('provider='));
}
