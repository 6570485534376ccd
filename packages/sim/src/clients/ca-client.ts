import { X509Certificate } from 'node:crypto';
import { randomItem } from '@lictor/base';
import { createCsr, generatePrivateKey, parseSpiffeId, splitPemBundle } from '@lictor/pki/internal';
import type { CaRoot } from '@lictor/protocol/internal';
import { caRootsTable, type StateStore } from '@lictor/server/internal';
import type { ServerProcess } from '../cluster/process.ts';
import { CALL_MS, type ClientWorld, think } from './world.ts';

const ROTATION_RATE = 0.1;

/** Has leaves signed by random servers, and replaces the root now and then. Each leaf comes from a replicated root, and no serial repeats. */
export async function runCaClient(world: ClientWorld): Promise<void> {
  const { random, servers } = world;
  const serials = new Set<string>();
  while (!world.isOver) {
    await world.scheduler.wait(300, undefined);
    await think(world);
    const server = randomItem(random, servers());
    if (server !== undefined) await (random.float() < ROTATION_RATE ? rotate(world, server) : sign(world, server, serials));
  }
}

async function sign(world: ClientWorld, server: ServerProcess, serials: Set<string>): Promise<void> {
  const { caller, counts, reference, report } = world;
  const roots = await caller.call(server, 'ConnectCA.Roots', {}, {}, { withinMs: CALL_MS });
  if (roots.kind !== 'ok' || roots.reply.value.TrustDomain === '') return;
  const id = parseSpiffeId(`spiffe://${roots.reply.value.TrustDomain}/ns/default/dc/dc1/svc/web`);
  const csr = createCsr({ id, key: await generatePrivateKey() });
  const signed = await caller.call(server, 'ConnectCA.Sign', { csr }, {}, { withinMs: 2 * CALL_MS });
  if (signed.kind !== 'ok') return;
  counts.leaves++;
  const { SerialNumber, CertPEM } = signed.reply.value;
  if (serials.has(SerialNumber)) report(`CA: two leaves have the serial number ${SerialNumber}`);
  serials.add(SerialNumber);
  if (signersOf(CertPEM, reference.store).length === 0) report(`CA: no root of the state has signed leaf ${SerialNumber}`);
}

async function rotate(world: ClientWorld, server: ServerProcess): Promise<void> {
  const Config = { PrivateKey: (await generatePrivateKey()).pem.reveal() };
  const request = { Provider: 'consul', Config, State: {}, ForceWithoutCrossSigning: false };
  await world.caller.call(server, 'ConnectCA.ConfigurationSet', request, {}, { withinMs: 2 * CALL_MS });
}

/** Returns the roots whose key has signed the first certificate: a renewed root keeps its key. Dates are not checked, because wall clocks jump. */
export function signersOf(chain: string, store: StateStore): readonly CaRoot[] {
  const leaf = new X509Certificate(splitPemBundle(chain)[0] ?? '');
  return [...store.plainReader().scan(caRootsTable)].filter(({ RootCert }) => leaf.verify(new X509Certificate(RootCert).publicKey));
}
