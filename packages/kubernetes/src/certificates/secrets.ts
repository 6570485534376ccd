import { Secret } from '@lictor/protocol/internal';
import type { KubeApi } from '../api/kube-api.ts';
import { keyOf, type KubeSecret, type ObjectName, SECRETS } from '../api/resources.ts';
import { namesOf } from '../common/names.ts';
import type { Settings } from '../common/settings.ts';
import type { KeyPair } from './authority.ts';

/**
 * Reads the release's own CA, which exists also when the servers use no TLS.
 * @throws Error when its Secret is missing or incomplete
 */
export async function readAuthority(kube: KubeApi, settings: Settings): Promise<KeyPair> {
  return authorityOf(await mustGetSecret(kube, { namespace: settings.release.namespace, name: namesOf(settings).caSecret }));
}

/** @throws Error when the Secret is incomplete */
export function authorityOf(secret: KubeSecret): KeyPair {
  return { certificatePem: mustGetText(secret, 'tls.crt'), keyPem: new Secret(mustGetText(secret, 'tls.key')) };
}

export async function mustGetSecret(kube: KubeApi, name: ObjectName): Promise<KubeSecret> {
  const secret = await kube.get(SECRETS, name);
  if (secret === undefined) throw new Error(`the Secret ${keyOf(name)} does not exist`);
  return secret;
}

export function mustGetText({ metadata, data }: KubeSecret, key: string): string {
  const encoded = data?.[key];
  if (!encoded) throw new Error(`the Secret ${keyOf(metadata)} has no key ${key}`);
  return Buffer.from(encoded, 'base64').toString();
}

/** Returns texts as the `data` of a Secret. */
export function encodeData(texts: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString('base64')]));
}
