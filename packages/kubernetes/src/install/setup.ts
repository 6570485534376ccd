import { randomUuid } from '@lictor/base';
import type { KubeDeps } from '../api/informer.ts';
import { isConflict } from '../api/kube-api.ts';
import { keyOf, type KubeSecret, SECRETS } from '../api/resources.ts';
import { createAuthority } from '../certificates/authority.ts';
import { encodeData, mustGetSecret, mustGetText } from '../certificates/secrets.ts';
import { createServerSecret, issuesServerCertificate, readServerAuthority } from '../certificates/server-certificate.ts';
import { COMPATIBILITY_VERSION, CURRENT_VERSION } from '../common/compatibility.ts';
import { bootstrapSecretOf, namesOf, releaseLabels } from '../common/names.ts';
import type { Settings } from '../common/settings.ts';

const GOSSIP_KEY_BYTES = 32;
/** The Base64 of a key of AES, which has 16, 24 or 32 bytes. */
const GOSSIP_KEY = /^(?:[\w+/]{22}==|[\w+/]{32}|[\w+/]{43}=)$/;
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;

export interface InstallDeps extends KubeDeps {
  readonly settings: Settings;
}

/**
 * Creates those Secrets of a release that do not exist, and never changes one that does.
 * @throws Error when a Secret that the servers need is missing or unusable, so that an upgrade stops before it restarts any of them
 */
export async function setUp(deps: InstallDeps): Promise<void> {
  await ensureSecret(namesOf(deps.settings).caSecret, deps, async () => {
    const { certificatePem, keyPem } = await createAuthority(deps);
    const data = encodeData({ 'tls.crt': certificatePem, 'tls.key': keyPem.reveal() });
    return { type: 'kubernetes.io/tls', data, annotations: { [COMPATIBILITY_VERSION]: CURRENT_VERSION } };
  });
  if (deps.settings.global.tls.enabled) await setUpServerCertificate(deps);
  await setUpGossipKey(deps);
  if (deps.settings.global.acls.manageSystemACLs) await setUpManagementToken(deps);
}

async function setUpServerCertificate(deps: InstallDeps): Promise<void> {
  const { kube, settings } = deps;
  if (issuesServerCertificate(settings)) {
    const authority = await readServerAuthority(kube, settings);
    await ensureSecret(namesOf(settings).serverCertSecret, deps, () => createServerSecret(authority, settings, deps));
    return;
  }
  const { caCert } = settings.global.tls;
  mustGetText(await usersSecret(caCert.secretName, deps), caCert.secretKey || 'tls.crt');
  const pair = await usersSecret(settings.server.serverCert.secretName, deps);
  for (const key of ['tls.crt', 'tls.key']) mustGetText(pair, key);
}

async function setUpGossipKey(deps: InstallDeps): Promise<void> {
  const { autoGenerate, secretName, secretKey } = deps.settings.global.gossipEncryption;
  if (secretName === '' && !autoGenerate) return;
  const key = secretKey || 'key';
  const create = () => ({ data: encodeData({ [key]: Buffer.from(deps.random.bytes(GOSSIP_KEY_BYTES)).toString('base64') }) });
  const secret = await (secretName === ''
    ? ensureSecret(namesOf(deps.settings).gossipSecret, deps, create)
    : usersSecret(secretName, deps));
  requireForm(secret, key, GOSSIP_KEY, 'a key from `lictor keygen`');
}

async function setUpManagementToken(deps: InstallDeps): Promise<void> {
  const { name, key } = bootstrapSecretOf(deps.settings);
  const create = () => ({ data: encodeData({ [key]: randomUuid(deps.random) }) });
  requireForm(await ensureSecret(name, deps, create), key, UUID, 'a UUID');
}

type Content = Omit<KubeSecret, 'metadata'> & Partial<Pick<KubeSecret, 'metadata'>> & Pick<KubeSecret['metadata'], 'annotations'>;

async function ensureSecret(name: string, deps: InstallDeps, create: () => Content | Promise<Content>): Promise<KubeSecret> {
  const { kube, settings, logger } = deps;
  const { namespace } = settings.release;
  const existing = await kube.get(SECRETS, { namespace, name });
  if (existing !== undefined) return existing;
  try {
    const { annotations = {}, ...content } = await create();
    const created = await kube.create(SECRETS, { metadata: { namespace, name, annotations, labels: releaseLabels(settings) }, ...content });
    logger.info('created a Secret', { name });
    return created;
  } catch (error) {
    // Kubernetes may run two pods of one Job, and then the first one's Secret counts.
    if (!isConflict(error)) throw error;
    return mustGetSecret(kube, { namespace, name });
  }
}

function usersSecret(name: string, { kube, settings }: InstallDeps): Promise<KubeSecret> {
  return mustGetSecret(kube, { namespace: settings.release.namespace, name });
}

/** The text goes between quotes into the servers' configuration, where even a final line break would stop them. */
function requireForm(secret: KubeSecret, key: string, form: RegExp, description: string): void {
  if (form.test(mustGetText(secret, key))) return;
  throw new Error(`the key ${key} of the Secret ${keyOf(secret.metadata)} must be ${description}, without a line break at its end`);
}
