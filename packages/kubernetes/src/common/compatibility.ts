import type { KubeApi } from '../api/kube-api.ts';
import { SECRETS } from '../api/resources.ts';
import { GROUP, namesOf } from './names.ts';
import { COMPATIBILITY_VERSIONS, type Settings } from './settings.ts';

export type CompatibilityVersion = (typeof COMPATIBILITY_VERSIONS)[number];

/** The annotation of a pod, and of the CA's Secret, which is made once in the life of a release and so tells which version has installed it. */
export const COMPATIBILITY_VERSION = `${GROUP}/compatibility-version`;

export const CURRENT_VERSION: CompatibilityVersion = '0.3';
/** The version of whatever lacks the annotation. */
export const FIRST_VERSION: CompatibilityVersion = '0.2';

/** Fills in an empty `compatibilityVersion` and an empty `sameName` of `connectInject`, so that an upgrade changes no default and no name. */
export async function withInstalledVersion(settings: Settings, kube: KubeApi): Promise<Settings> {
  const { release, connectInject } = settings;
  if (!connectInject.enabled || (connectInject.compatibilityVersion !== '' && connectInject.sameName !== '')) return settings;
  const secret = await kube.get(SECRETS, { namespace: release.namespace, name: namesOf(settings).caSecret });
  const noted = secret?.metadata.annotations?.[COMPATIBILITY_VERSION];
  const installed = COMPATIBILITY_VERSIONS.find((version) => version === noted) ?? FIRST_VERSION;
  const compatibilityVersion = connectInject.compatibilityVersion || installed;
  const sameName = connectInject.sameName || (installed === FIRST_VERSION ? 'refuse' : 'suffix');
  return { ...settings, connectInject: { ...connectInject, compatibilityVersion, sameName } };
}
