import { setMaxListeners } from 'node:events';
import type { Clock, HostPort } from '@lictor/base';
import { servePages } from '@lictor/base/system';
import { EventRecorder } from './api/events.ts';
import { Informers } from './api/informer.ts';
import { contend } from './api/lease.ts';
import { ControllerMetrics } from './api/metrics.ts';
import { renewServerCertificate } from './certificates/server-certificate.ts';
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
  /** Where `/metrics` is served in plain HTTP. Default: nowhere. */
  readonly metricsAddress?: HostPort | undefined;
}

/** Returns the webhooks that every replica serves, by their paths. */
function admissionHandlers(context: ControllerContext, metrics: ControllerMetrics): Readonly<Record<string, AdmissionHandler>> {
  const handlers = Object.entries({ ...injectionHandlers(context), '/resources': createResourceAdmission(context) });
  return Object.fromEntries(handlers.map(([path, handler]) => [path, timed(path, handler, metrics, context.clock)]));
}

function timed(path: string, handler: AdmissionHandler, metrics: ControllerMetrics, clock: Clock): AdmissionHandler {
  const [allowed, denied, failed] = [
    metrics.addReviews(path, 'allowed'),
    metrics.addReviews(path, 'denied'),
    metrics.addReviews(path, 'error'),
  ];
  return async (request) => {
    const startMs = clock.monotonic();
    let durations = failed;
    try {
      const admission = await handler(request);
      durations = admission.isAllowed ? allowed : denied;
      return admission;
    } finally {
      durations.add(clock.monotonic() - startMs);
    }
  };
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
  const metrics = new ControllerMetrics();
  const deps = { ...given, metrics: metrics.part('informers'), settings: await withInstalledVersion(given.settings, given.kube) };
  const { settings, identity, metricsAddress } = deps;
  const stopMetrics = metricsAddress && (await servePages(metricsAddress, new Map([['/metrics', () => Promise.resolve(metrics.page())]])));
  const failed = new AbortController();
  const replica = contextUntil(AbortSignal.any([deps.signal, failed.signal]), deps);
  const lead = (term: AbortSignal): void => {
    metrics.term = term;
    const context = contextUntil(term, deps);
    for (const [name, task] of Object.entries(leaderTasks(settings))) {
      task({ ...context, logger: context.logger.named(name), metrics: metrics.part(name) }).catch((error: unknown) => {
        if (!term.aborted) failed.abort(error);
      });
    }
  };
  const webhook = { ...replica, logger: replica.logger.named('webhook'), metrics: metrics.part('webhook') };
  await Promise.all([
    serveWebhooks(webhook, deps.webhookAddress, admissionHandlers(webhook, metrics)).catch((error: unknown) => failed.abort(error)),
    contend({ namespace: settings.release.namespace, name: namesOf(settings).controller, identity }, replica, lead),
  ]).finally(stopMetrics);
  failed.signal.throwIfAborted();
}

/** Returns a context whose informers and queues end with `signal`. */
export function contextUntil(signal: AbortSignal, deps: Omit<ControllerDeps, 'signal' | 'identity' | 'webhookAddress'>): ControllerContext {
  // Every informer, queue and pause listens to this one signal.
  setMaxListeners(0, signal);
  const ports = { ...deps, signal };
  return { ...ports, informers: new Informers(ports), events: new EventRecorder(ports) };
}
