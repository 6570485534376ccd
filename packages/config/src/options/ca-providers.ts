import { option } from './types.ts';

export const caProviderOptions = [
  option('connect.ca_plugins', 'maps', 'Offer these modules or commands as CA providers. See [Plug-ins](ca-providers.md#plug-ins).'),
  option('connect.ca_credential_dirs', 'strings', 'Let a [login to Vault](ca-providers.md#logins) read files in these folders.'),
] as const;
