import { describe, expect, it } from 'vitest';
import { Callee, probe } from '../testing/callee.ts';
import { logged } from '../testing/logs.ts';
import { rawClient } from '../testing/raw-client.ts';

describe('the TLS settings of the mesh', () => {
  it('are post-quantum by default, and separate for each direction', async () => {
    const callee = await Callee.start();
    const ownHandshake = async (): Promise<unknown> => {
      const socket = await rawClient(callee.port, undefined, { secureContext: callee.runtime.context.credentials.current?.context });
      return socket.on('error', () => undefined).getEphemeralKeyInfo();
    };
    callee.setMesh({ TLS: { Incoming: { ECDHCurves: ['X25519MLKEM768'] } } });
    await ownHandshake();
    callee.setMesh({});
    expect(await ownHandshake()).not.toMatchObject({ type: 'ECDH' });
    callee.setMesh({ TLS: { Outgoing: { ECDHCurves: ['P-384'] } } });
    expect(await ownHandshake()).toMatchObject({ type: 'ECDH', name: 'secp384r1' });
    expect(callee.runtime.context.credentials.current?.groups[0]).toBe('X25519MLKEM768');
  });

  it.each([{ ecdhCurve: 'X25519MLKEM768' }, { ecdhCurve: 'X25519' }, { ecdhCurve: 'P-256' }, { maxVersion: 'TLSv1.2' }] as const)(
    'accept a peer with %j by default',
    async (options) => {
      const callee = await Callee.start();
      expect(await probe(await callee.connect('web', options))).toContain('200 OK');
    },
  );

  it.each([
    [{ TLSMinVersion: 'TLSv1_3' }, { maxVersion: 'TLSv1.2' }],
    [{ TLSMaxVersion: 'TLSv1_2' }, { minVersion: 'TLSv1.3' }],
    [{ ECDHCurves: ['X25519'] }, { ecdhCurve: 'X25519MLKEM768' }],
    [{ CipherSuites: ['TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384'] }, { maxVersion: 'TLSv1.2', ciphers: 'ECDHE-ECDSA-AES128-GCM-SHA256' }],
  ] as const)('with %j refuse a peer with %j', async (Incoming, options) => {
    const callee = await Callee.start();
    callee.setMesh({ TLS: { Incoming } });
    await expect(callee.connect('web', options)).rejects.toThrow(/alert|disconnected/);
    expect(await callee.call('/')).toMatchObject({ status: 200 });
  });

  it('stay as they are when the entry is unusable', async () => {
    const callee = await Callee.start();
    callee.setMesh({ TLS: { Incoming: { TLSMaxVersion: 'TLSv1_1' } } });
    await logged(callee.log, 'failed to use new TLS settings, keeping the former', 'TLS 1.2 is the minimum');
    expect(await callee.call('/')).toMatchObject({ status: 200 });
  });
});
