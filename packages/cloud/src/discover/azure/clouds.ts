import type { Environment } from '../search.ts';

export interface AzureCloud {
  readonly authority: string;
  /** The address of the Resource Manager, which is also the resource for which tokens are issued. */
  readonly manager: string;
}

const CLOUDS: ReadonlyMap<string, AzureCloud> = new Map([
  ['AZUREPUBLICCLOUD', { authority: 'https://login.microsoftonline.com/', manager: 'https://management.azure.com/' }],
  ['AZUREUSGOVERNMENTCLOUD', { authority: 'https://login.microsoftonline.us/', manager: 'https://management.usgovcloudapi.net/' }],
  ['AZURECHINACLOUD', { authority: 'https://login.chinacloudapi.cn/', manager: 'https://management.chinacloudapi.cn/' }],
]);

/** @throws Error for an unknown AZURE_ENVIRONMENT */
export function azureCloudOf(env: Environment): AzureCloud {
  const name = env['AZURE_ENVIRONMENT'] || 'AzurePublicCloud';
  const cloud = CLOUDS.get(name.toUpperCase());
  if (cloud === undefined) throw new Error(`AZURE_ENVIRONMENT names the unknown cloud ${JSON.stringify(name)}`);
  return { ...cloud, authority: env['AZURE_AUTHORITY_HOST'] || cloud.authority };
}
