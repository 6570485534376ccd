import { expect, it, onTestFinished } from 'vitest';
import { readActiveRoot, readCaRoots, rotateRoots } from '../connect-ca/roots.ts';
import { CA_SET_ROOTS, caRootsIndex } from '../fsm/commands/connect-ca.ts';
import { createTestServer } from '../testing/index.ts';
import { readOwnIdentity } from './context.ts';
import { MAX_ROOTS } from './limits.ts';
import { parseClusterIdentity } from './validate.ts';

it.each([1, 2, 3, 30])('peers accept the identity after many rotations of roots with chains of %d certificates', async (length) => {
  const server = await createTestServer();
  onTestFinished(() => server.stop());
  const reader = () => server.store.plainReader();
  const first = readActiveRoot(reader()) ?? expect.unreachable();
  for (let count = 0; count < 20; count++) {
    const roots = rotateRoots(readCaRoots(reader()), { ...first, ID: `root-${count}`, RootCert: first.RootCert.repeat(length) }, 0);
    await server.consensus.propose({ type: CA_SET_ROOTS, version: 1, timeMs: 0, body: { roots, rootsIndex: caRootsIndex(reader()) } });
    expect(parseClusterIdentity(readOwnIdentity(reader(), 'dc1')).RootPEMs.length).toBeGreaterThan(Math.min(length, MAX_ROOTS - 1));
  }
});
