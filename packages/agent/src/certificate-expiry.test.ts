import { silentMetrics } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import type { Agent } from '@lictor/client-agent/internal';
import { buildRoot, generatePrivateKey } from '@lictor/pki/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { reportCertificateExpiry } from './certificate-expiry.ts';

const DAY_MS = 86_400_000;
const key = await generatePrivateKey();

function setUp(rpcDays: number | undefined, httpsDays: number | undefined, hasIssuedCertificate = false) {
  const clock = new FakeClock();
  const logger = new MemoryLogger();
  const gauges: number[] = [];
  const endingIn = (days: number | undefined): { certPem: string } => {
    if (days === undefined) return { certPem: '' };
    const life = { notBeforeMs: clock.now() - 300 * DAY_MS, notAfterMs: clock.now() + days * DAY_MS };
    return { certPem: buildRoot({ key, serial: 1, commonName: 'agent', clusterId: 'cluster', ...life }) };
  };
  const tls = { internalRpc: endingIn(rpcDays), https: endingIn(httpsDays) };
  const metrics = { ...silentMetrics, setGauge: (_name: string, seconds: number) => void gauges.push(seconds) };
  onTestFinished(reportCertificateExpiry({ tls: tls as Agent['tls'] }, hasIssuedCertificate, { clock, logger, metrics }));
  return { clock, logger, gauges, tls, endingIn };
}

describe("the expiry of the certificates in an agent's files", () => {
  it('is a gauge of the one that ends first, which follows a reload', async () => {
    const { clock, gauges, logger, tls, endingIn } = setUp(60, 40);
    tls.https = endingIn(90);
    await clock.advance(5000);
    expect([gauges, logger.lines]).toEqual([[40 * 86_400, 60 * 86_400 - 5], []]);
  });

  it('is a warning once an hour in the last 28 days, and afterwards', async () => {
    const { clock, logger } = setUp(60, 27);
    await clock.advance(3595_000);
    clock.jumpWallClock(28 * DAY_MS);
    await clock.advance(5000);
    expect(logger.lines).toMatchObject([
      { message: 'agent TLS certificate will expire soon', fields: { stanza: 'tls.https' } },
      { message: 'agent TLS certificate has expired' },
    ]);
  });

  it('is no gauge without a certificate, or beside one from the servers', () => {
    expect([setUp(undefined, undefined).gauges, setUp(undefined, 40, true).gauges]).toEqual([[], []]);
  });
});
