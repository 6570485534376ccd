import { sleep } from '@lictor/base';
import { SECRETS } from '../api/resources.ts';
import { WorkQueue } from '../api/work-queue.ts';
import type { ControllerContext } from '../common/context.ts';
import { namesOf } from '../common/names.ts';
import { createServerSecret, issuesServerCertificate, readServerAuthority, reasonToRenew } from './server-certificate.ts';

/** A certificate is due months before it expires, and a change of the values starts a new controller, which looks at once. */
const CHECK_INTERVAL_MS = 10 * 60_000;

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

async function renewIfDue(name: string, context: ControllerContext): Promise<void> {
  const { kube, settings, clock, logger } = context;
  const authority = await readServerAuthority(kube, settings);
  const current = await kube.get(SECRETS, { namespace: settings.release.namespace, name });
  const reason = current === undefined ? 'its Secret is missing' : reasonToRenew(current, authority, settings, clock.now());
  if (reason === undefined) return;
  await kube.apply(SECRETS, await createServerSecret(authority, settings, context));
  logger.info("issued the servers' certificate", { reason });
}
