import { messageOf } from '@lictor/base';
import { askEnvoy } from './envoy.ts';
import { readPage, servePages } from './pages.ts';
import type { DataplaneDeps } from './server-link.ts';

/**
 * Serves the metrics of Envoy, the application and the dataplane as one page, to which Envoy's Prometheus listener forwards.
 * @returns the function that stops it
 */
export function serveMergedMetrics({ settings, logger, metrics }: DataplaneDeps, ownMetrics: () => string): Promise<() => void> {
  const url = settings.telemetryPromServiceMetricsUrl;
  // Envoy's metrics matter most when the application is down.
  const readApplication = async (): Promise<string | undefined> => {
    const text = await readPage(url).catch((error: unknown) => {
      logger.warn("the application's metrics are missing", { error: messageOf(error) });
      return undefined;
    });
    metrics.setGauge('service_metrics_success', Number(text !== undefined));
    return text;
  };
  const merge = async (): Promise<string> => {
    const others = await Promise.all([askEnvoy(settings, '/stats/prometheus'), url === '' ? undefined : readApplication()]);
    return [ownMetrics(), ...others].map((text) => (text ? `${text.trimEnd()}\n` : '')).join('');
  };
  return servePages(
    { host: settings.envoyAdminBindAddress, port: settings.telemetryPromMergePort },
    new Map([['/stats/prometheus', merge]]),
  );
}
