import { globSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { seededRandom } from '@lictor/base';
import { checkHistory, explainFailure } from '@lictor/conformance';
import { splitPemBundle, TrustBundle, verifyPeer } from '@lictor/pki/internal';
import type { CaRoots, IssuedCert } from '@lictor/protocol/internal';
import { requires } from '@lictor/test-kit';
import { expect, it, onTestFinished } from 'vitest';
import { TestCluster } from '../cluster/support/cluster.ts';
import { HistoryLoad } from '../cluster/support/load.ts';
import { createLoopback } from '../cluster/support/loopback.ts';
import type { ClusterServer } from '../cluster/support/server.ts';
import { until } from '../support/process.ts';

const [FAKETIME] = globSync('/usr/lib/*/faketime/libfaketimeMT.so.1');

/** Returns why a peer with the right time refuses the leaf that an agent hands out, or `ok`. */
async function verdictOn(agent: ClusterServer): Promise<string> {
  const { CertPEM } = await agent.json<IssuedCert>('/v1/agent/connect/ca/leaf/web');
  const { TrustDomain: trustDomain, Roots } = await agent.json<CaRoots>('/v1/agent/connect/ca/roots');
  const [leafDer = Buffer.alloc(0), ...intermediatesDer] = splitPemBundle(CertPEM);
  const roots = new TrustBundle([{ trustDomain, rootPems: Roots.map(({ RootCert }) => RootCert) }]);
  const verdict = verifyPeer({ leafDer, intermediatesDer, roots, nowMs: Date.now() });
  return verdict.ok ? 'ok' : verdict.code;
}

it.runIf(requires('libfaketime', FAKETIME !== undefined))(
  'the leaves and the root that a server made while its clock was two days ahead are replaced',
  async () => {
    const loopback = await createLoopback(2);
    const faked = [
      'env',
      `LD_PRELOAD=${FAKETIME}`,
      'FAKETIME_TIMESTAMP_FILE=offset',
      'FAKETIME_CACHE_DURATION=1',
      'FAKETIME_DONT_FAKE_MONOTONIC=1',
    ];
    const placeOf = (number: number) => ({ ...loopback.placeOf(number), prefix: number === 0 ? faked : [] });
    const args = ['-retry-interval=1s', '-hcl=connect { enabled = true test_ca_leaf_root_change_spread = "1s" }'];
    const cluster = await TestCluster.create({ servers: 1, clients: 1, network: { ...loopback, placeOf }, args });
    onTestFinished(() => cluster.stop());
    const agents = [...cluster.servers, ...cluster.clients];
    const setOffset = (offset: string): void => {
      writeFileSync(join(cluster.folder, 'offset'), `${offset}\n`);
      renameSync(join(cluster.folder, 'offset'), join(cluster.folder, 's1', 'offset'));
    };
    const verdicts = () => until(() => Promise.all(agents.map(verdictOn)), 'leaves', { retryErrors: true });
    setOffset('+2d');
    await Promise.all(agents.map((agent) => agent.start()));
    expect(await verdicts()).toEqual(['not-yet-valid', 'not-yet-valid']);
    const load = new HistoryLoad({ servers: agents, clients: 2, prefix: 'clock', keys: 4, random: seededRandom(1) });
    onTestFinished(() => load.stop());

    setOffset('+0');
    await expect.poll(verdicts).toEqual(['ok', 'ok']);
    await load.stop();
    await load.readAll();
    expect(checkHistory(load.operations).failures.map(explainFailure)).toEqual([]);
    expect(load.operations.slice(-8).map(({ outcome }) => outcome.status)).toEqual(Array(8).fill('ok'));
    expect(cluster.output).toContain('root certificate was not valid yet and has been renewed');
  },
);
