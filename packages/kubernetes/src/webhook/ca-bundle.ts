import type { V1MutatingWebhookConfiguration } from '@kubernetes/client-node';
import type { Informer } from '../api/informer.ts';
import { type ResourceType, resourceType, type Stored } from '../api/resources.ts';
import { WorkQueue } from '../api/work-queue.ts';
import { authorityOf } from '../certificates/secrets.ts';
import type { ControllerContext } from '../common/context.ts';
import { namesOf } from '../common/names.ts';
import { authoritySecrets } from './certificate.ts';

/** A validating configuration has the same fields, as far as they are read here. */
export type WebhookConfiguration = Stored<V1MutatingWebhookConfiguration>;

export const MUTATING_WEBHOOKS = resourceType<WebhookConfiguration>('admissionregistration.k8s.io/v1', 'MutatingWebhookConfiguration');
export const VALIDATING_WEBHOOKS = resourceType<WebhookConfiguration>('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration');

/** Follows the webhook configurations of the release. It has none without `connectInject.enabled`. */
export function webhookConfigurations(context: ControllerContext): [ResourceType<WebhookConfiguration>, Informer<WebhookConfiguration>][] {
  const { informers, settings } = context;
  const types = settings.connectInject.enabled ? [MUTATING_WEBHOOKS, VALIDATING_WEBHOOKS] : [];
  return types.map((type) => [type, informers.of(type, { fieldSelector: `metadata.name=${namesOf(settings).controller}` })]);
}

export function hasBundle({ webhooks = [] }: WebhookConfiguration, authorityPem: string): boolean {
  return webhooks.every(({ clientConfig }) => clientConfig.caBundle === bundleOf(authorityPem));
}

/** Makes the API server trust the release's CA for all webhooks. The chart leaves `caBundle` out, so an upgrade does not take it away. */
export async function keepCaBundles(context: ControllerContext): Promise<void> {
  const { kube, logger } = context;
  const secrets = authoritySecrets(context);
  for (const [type, configurations] of webhookConfigurations(context)) {
    const queue = new WorkQueue(async () => {
      const [[secret], [configuration]] = [secrets.list(), configurations.list()];
      if (secret === undefined || configuration === undefined) return;
      const { certificatePem } = authorityOf(secret);
      if (hasBundle(configuration, certificatePem)) return;
      const caBundle = bundleOf(certificatePem);
      const webhooks = (configuration.webhooks ?? []).map((hook) => ({ ...hook, clientConfig: { ...hook.clientConfig, caBundle } }));
      await kube.replace(type, { ...configuration, webhooks });
      logger.info('gave the webhooks their CA', { kind: type.kind });
    }, context);
    for (const informer of [secrets, configurations]) informer.onChange(() => queue.add(type.kind));
  }
  await secrets.synced;
}

function bundleOf(authorityPem: string): string {
  return Buffer.from(authorityPem).toString('base64');
}
