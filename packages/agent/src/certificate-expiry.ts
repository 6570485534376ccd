import { X509Certificate } from 'node:crypto';
import type { Clock, Logger, Metrics, Timer } from '@lictor/base';
import type { Agent } from '@lictor/client-agent/internal';
import { type CertificateLife, expiresSoon, secondsLeft } from '@lictor/protocol/internal';

/** `/v1/agent/metrics` shows only the gauges that were set in one interval of 10 s. */
const TICK_MS = 5_000;
const WARN_INTERVAL_MS = 3600_000;

interface ExpiryDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/**
 * Reports the expiry of the certificates in the agent's own files, which nothing renews. The gauge shows the one that ends first, unless the
 * agent has a certificate from the servers, whose renewal sets it.
 * @returns The function that ends the reports.
 */
export function reportCertificateExpiry(agent: Pick<Agent, 'tls'>, hasIssuedCertificate: boolean, deps: ExpiryDeps): () => void {
  const { clock, logger, metrics } = deps;
  const [readRpc, readHttps] = [createReader('tls.internal_rpc'), createReader('tls.https')];
  let warnedAtMs = Number.NEGATIVE_INFINITY;
  let timer: Timer | undefined;
  const tick = (): void => {
    timer = clock.setTimer(TICK_MS, tick);
    const nowMs = clock.now();
    const { internalRpc, https } = agent.tls;
    const certificates = [readRpc(internalRpc.certPem), readHttps(https.certPem)].filter((life) => life !== undefined);
    if (certificates.length === 0) return;
    if (!hasIssuedCertificate) metrics.setGauge('agent.tls.cert.expiry', Math.min(...certificates.map((life) => secondsLeft(life, nowMs))));
    const ending = certificates.find((life) => expiresSoon(life, nowMs));
    if (ending === undefined || clock.monotonic() - warnedAtMs < WARN_INTERVAL_MS) return;
    warnedAtMs = clock.monotonic();
    logger.warn(`agent TLS certificate ${ending.notAfterMs < nowMs ? 'has expired' : 'will expire soon'}`, {
      stanza: ending.stanza,
      time_to_expiry_seconds: secondsLeft(ending, nowMs),
      expiration: new Date(ending.notAfterMs).toISOString(),
      suggested_action: 'replace the certificate and reload the agent',
    });
  };
  tick();
  return () => timer?.cancel();
}

/** Returns a reader of a stanza's certificate, which parses it again only after a reload has changed it. */
function createReader(stanza: string): (pem: string) => (CertificateLife & { readonly stanza: string }) | undefined {
  let parsed: (CertificateLife & { readonly stanza: string; readonly pem: string }) | undefined;
  return (pem) => {
    if (pem === '') return undefined;
    if (parsed?.pem === pem) return parsed;
    const { validFrom, validTo } = new X509Certificate(pem);
    parsed = { stanza, pem, notBeforeMs: Date.parse(validFrom), notAfterMs: Date.parse(validTo) };
    return parsed;
  };
}
