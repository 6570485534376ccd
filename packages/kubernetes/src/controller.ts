import { setMaxListeners } from 'node:events';
import type { HostPort } from '@lictor/base';
import { EventRecorder } from './api/events.ts';
import { Informers } from './api/informer.ts';
import { contend } from './api/lease.ts';
import { renewServerCertificate } from './certificates/renewal.ts';
import type { AdmissionHandler } from './common/admission.ts';
import { withInstalledVersion } from './common/compatibility.ts';
import type { ControllerContext, LeaderTask } from './common/context.ts';
import { namesOf } from './common/names.ts';
import type { Settings } from './common/settings.ts';
import { runGateways } from './gateway/run-gateways.ts';
import { injectionHandlers } from './inject/handlers.ts';
import { labelNamespaces } from './inject/namespaces.ts';
import { registerPods } from './pods/register-pods.ts';
import { createResourceAdmission, followResources } from './resources/index.ts';
import { syncCatalog } from './sync/sync-catalog.ts';
import { keepCaBundles } from './webhook/ca-bundle.ts';
import { serveWebhooks } from './webhook/serve.ts';

export interface ControllerDeps extends Omit<ControllerContext, 'informers' | 'events'> {
  /** What tells this replica from the others, usually the name of its pod. */
  readonly identity: string;
  readonly webhookAddress: HostPort;
}

/** Returns the webhooks that every replica serves, by their paths. */
function admissionHandlers(context: ControllerContext): Readonly<Record<string, AdmissionHandler>> {
  return { ...injectionHandlers(context), '/resources': createResourceAdmission(context) };
}

/** Returns the parts that the leader runs with these settings, by the names of their loggers. */
function leaderTasks(settings: Settings): Readonly<Record<string, LeaderTask>> {
  return {
    certificates: renewServerCertificate,
    ...(settings.connectInject.enabled && {
      webhook: keepCaBundles,
      namespaces: labelNamespaces,
      pods: registerPods,
      resources: followResources,
    }),
    ...(settings.connectInject.enabled && settings.connectInject.apiGateway.enabled && { gateway: runGateways }),
    ...(settings.syncCatalog.enabled && { sync: syncCatalog }),
  };
}

/**
 * Runs one replica of the controller until the signal aborts. Every replica serves the webhooks, and the one that holds the lease reconciles.
 * @throws Error when a part has failed for good
 */
export async function runController(given: ControllerDeps): Promise<void> {
  const deps = { ...given, settings: await withInstalledVersion(given.settings, given.kube) };
  const { settings, identity } = deps;
  const failed = new AbortController();
  const replica = contextUntil(AbortSignal.any([deps.signal, failed.signal]), deps);
  const lead = (term: AbortSignal): void => {
    const context = contextUntil(term, deps);
    for (const [name, task] of Object.entries(leaderTasks(settings))) {
      task({ ...context, logger: context.logger.named(name) }).catch((error: unknown) => {
        if (!term.aborted) failed.abort(error);
      });
    }
  };
  const webhook = { ...replica, logger: replica.logger.named('webhook') };
  await Promise.all([
    serveWebhooks(webhook, deps.webhookAddress, admissionHandlers(webhook)).catch((error: unknown) => failed.abort(error)),
    contend({ namespace: settings.release.namespace, name: namesOf(settings).controller, identity }, replica, lead),
  ]);
  failed.signal.throwIfAborted();
}

/** Returns a context whose informers and queues end with `signal`. */
export function contextUntil(signal: AbortSignal, deps: Omit<ControllerDeps, 'signal' | 'identity' | 'webhookAddress'>): ControllerContext {
  // Every informer, queue and pause listens to this one signal.
  setMaxListeners(0, signal);
  const ports = { ...deps, signal };
  return { ...ports, informers: new Informers(ports), events: new EventRecorder(ports) };
}
