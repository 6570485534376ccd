import type { Timer } from '@lictor/base';
import type { Informer } from '../api/informer.ts';
import { type KubeSecret, SECRETS } from '../api/resources.ts';
import { WorkQueue } from '../api/work-queue.ts';
import { isDue, issueCertificate, type KeyPair } from '../certificates/authority.ts';
import { authorityOf } from '../certificates/secrets.ts';
import type { ControllerContext } from '../common/context.ts';
import { namesOf } from '../common/names.ts';

export const CERTIFICATE_LIFETIME_MS = 24 * 3_600_000;
/** Timers stand still while a machine is suspended, so the wall clock is consulted at this interval. */
const CHECK_INTERVAL_MS = 60_000;

/** Follows the Secret of the release's CA. */
export function authoritySecrets({ informers, settings }: ControllerContext): Informer<KubeSecret> {
  return informers.of(SECRETS, { namespace: settings.release.namespace, fieldSelector: `metadata.name=${namesOf(settings).caSecret}` });
}

/**
 * Issues this replica a certificate for the Service of the webhooks, and another when that is due or the CA has been replaced. The key never
 * leaves the process. While the CA's Secret is missing or broken, the last certificate stays in use.
 */
export function keepCertificate(context: ControllerContext, use: (certificate: KeyPair, authorityPem: string) => void): void {
  const { settings, clock, logger, signal } = context;
  const secrets = authoritySecrets(context);
  const host = `${namesOf(settings).controller}.${settings.release.namespace}.svc`;
  let issued: { readonly authorityPem: string; readonly certificatePem: string } | undefined;
  let check: Timer | undefined;
  const queue = new WorkQueue(async (key) => {
    check?.cancel();
    check = clock.setTimer(CHECK_INTERVAL_MS, () => queue.add(key));
    const [secret] = secrets.list();
    if (secret === undefined) return;
    const authority = authorityOf(secret);
    if (issued?.authorityPem === authority.certificatePem && !isDue(issued.certificatePem, clock.now())) return;
    const certificate = await issueCertificate(authority, [host], context, CERTIFICATE_LIFETIME_MS);
    use(certificate, authority.certificatePem);
    issued = { authorityPem: authority.certificatePem, certificatePem: certificate.certificatePem };
    logger.info('issued a certificate for the webhooks', { host });
  }, context);
  secrets.onChange(() => queue.add('certificate'));
  signal.addEventListener('abort', () => check?.cancel(), { once: true });
}
