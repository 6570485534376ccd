import { once } from 'node:events';
import type { HostPort } from '@lictor/base';
import type { ControllerContext } from '../common/context.ts';
import { namesOf } from '../common/names.ts';
import { hasBundle, webhookConfigurations } from './ca-bundle.ts';
import { keepCertificate } from './certificate.ts';
import { type WebhookRoutes, WebhookServer } from './server.ts';

/**
 * Serves the webhooks of one replica, until the signal has aborted and the last request is answered.
 *
 * The replica becomes ready when the API server trusts its certificate, so an install that waits for readiness can be used at once. It then
 * stays ready, because leaving the Service would not repair a configuration.
 * @throws Error when the address is taken
 */
export async function serveWebhooks(context: ControllerContext, address: HostPort, handlers: WebhookRoutes['handlers']): Promise<void> {
  const { settings, signal } = context;
  const configurations = webhookConfigurations(context);
  let issuerPem = '';
  let isTrusted = false;
  const findUnreadyReason = (): string | undefined => {
    const [untrusting] = configurations.find(([, informer]) => !informer.list().some((each) => hasBundle(each, issuerPem))) ?? [];
    isTrusted ||= untrusting === undefined;
    return isTrusted ? undefined : `the ${untrusting?.kind} ${namesOf(settings).controller} is missing, or does not have the CA yet`;
  };
  const server = new WebhookServer({ handlers, findUnreadyReason }, context);
  await server.listen(address);
  keepCertificate(context, (certificate, authorityPem) => {
    server.useCertificate(certificate);
    issuerPem = authorityPem;
  });
  if (!signal.aborted) await once(signal, 'abort');
  await server.stop();
}
