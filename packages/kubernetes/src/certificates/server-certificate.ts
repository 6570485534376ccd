import { sleep } from '@lictor/base';
import { Secret } from '@lictor/protocol/internal';
import type { KubeApi } from '../api/kube-api.ts';
import { type KubeSecret, SECRETS } from '../api/resources.ts';
import { WorkQueue } from '../api/work-queue.ts';
import type { ControllerContext } from '../common/context.ts';
import { GROUP, namesOf, releaseLabels } from '../common/names.ts';
import type { Settings } from '../common/settings.ts';
import { isDue, issueCertificate, type IssueDeps, type KeyPair } from './authority.ts';
import { encodeData, mustGetSecret, mustGetText, readAuthority } from './secrets.ts';

/** A certificate is due months before it expires, and a change of the values starts a new controller, which looks at once. */
const CHECK_INTERVAL_MS = 10 * 60_000;

/** The annotation with the names for which the certificate in a Secret was issued, as they were written. */
const ISSUED_FOR = `${GROUP}/issued-for`;

/** Whether the servers need a certificate that the user does not supply. */
export function issuesServerCertificate({ global, server }: Settings): boolean {
  return global.tls.enabled && server.serverCert.secretName === '';
}

/** Reads the CA that signs the servers' certificate: the user's, or else the release's own. */
export async function readServerAuthority(kube: KubeApi, settings: Settings): Promise<KeyPair> {
  const { caCert, caKey } = settings.global.tls;
  if (caCert.secretName === '') return readAuthority(kube, settings);
  const read = async (name: string, key: string): Promise<string> =>
    mustGetText(await mustGetSecret(kube, { namespace: settings.release.namespace, name }), key);
  return {
    certificatePem: await read(caCert.secretName, caCert.secretKey || 'tls.crt'),
    keyPem: new Secret(await read(caKey.secretName, caKey.secretKey || 'tls.key')),
  };
}

/** Returns the Secret of the servers with a new certificate. */
export async function createServerSecret(authority: KeyPair, settings: Settings, deps: IssueDeps): Promise<KubeSecret> {
  const names = serverNames(settings);
  const { certificatePem, keyPem } = await issueCertificate(authority, names, deps);
  return {
    metadata: {
      namespace: settings.release.namespace,
      name: namesOf(settings).serverCertSecret,
      labels: releaseLabels(settings),
      annotations: { [ISSUED_FOR]: names.join(',') },
    },
    type: 'kubernetes.io/tls',
    data: encodeData({ 'tls.crt': certificatePem, 'tls.key': keyPem.reveal(), 'ca.crt': authority.certificatePem }),
  };
}

/** Returns why the certificate in the servers' Secret must be replaced, or undefined. One that Lictor has not issued never is. */
export function reasonToRenew(secret: KubeSecret, authority: KeyPair, settings: Settings, nowMs: number): string | undefined {
  const issuedFor = secret.metadata.annotations?.[ISSUED_FOR];
  if (issuedFor === undefined) return undefined;
  if (issuedFor !== serverNames(settings).join(',')) return 'its names have changed';
  if (mustGetText(secret, 'ca.crt') !== authority.certificatePem) return 'the CA has changed';
  return isDue(mustGetText(secret, 'tls.crt'), nowMs) ? 'it is due' : undefined;
}

/** Keeps the certificate in the servers' Secret valid. The kubelet updates their files, and they reload those by themselves. */
export async function renewServerCertificate(context: ControllerContext): Promise<void> {
  const { settings, clock, signal } = context;
  if (!issuesServerCertificate(settings)) return;
  const queue = new WorkQueue((name) => renewIfDue(name, context), context);
  while (!signal.aborted) {
    queue.add(namesOf(settings).serverCertSecret);
    await sleep(clock, CHECK_INTERVAL_MS, signal).catch(() => undefined);
  }
}

function serverNames(settings: Settings): string[] {
  const { release, global } = settings;
  const { server, api, serverTlsName } = namesOf(settings);
  const services = [server, `*.${server}`, api, `${release.name}-ui`].flatMap((service) =>
    ['', `.${release.namespace}`, `.${release.namespace}.svc`, `.${release.namespace}.svc.cluster.local`].map((suffix) => service + suffix),
  );
  const { serverAdditionalDNSSANs, serverAdditionalIPSANs } = global.tls;
  return [...new Set([serverTlsName, 'localhost', ...services, ...serverAdditionalDNSSANs, ...serverAdditionalIPSANs])];
}

async function renewIfDue(name: string, context: ControllerContext): Promise<void> {
  const { kube, settings, clock, logger } = context;
  const authority = await readServerAuthority(kube, settings);
  const current = await kube.get(SECRETS, { namespace: settings.release.namespace, name });
  const reason = current === undefined ? 'its Secret is missing' : reasonToRenew(current, authority, settings, clock.now());
  if (reason === undefined) return;
  await kube.apply(SECRETS, await createServerSecret(authority, settings, context));
  logger.info("issued the servers' certificate", { reason });
}
