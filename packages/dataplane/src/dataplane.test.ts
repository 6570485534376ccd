import { seededRandom } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { Secret } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { runDataplane } from './dataplane.ts';
import type { DataplaneHost, EnvoyLauncher } from './host.ts';
import { DEFAULT_DATAPLANE_SETTINGS } from './settings.ts';

const SETTINGS = { ...DEFAULT_DATAPLANE_SETTINGS, tlsDisabled: true };
const MISSING_ENVOY: EnvoyLauncher = {
  args: [],
  find: () => {
    throw new Error('no Envoy here');
  },
  start: () => Promise.reject(new Error('Envoy must not start')),
};

function hostWith(envoy: EnvoyLauncher | undefined): DataplaneHost {
  const output = { write: () => undefined };
  return { clock: new FakeClock(), random: seededRandom(1), signal: AbortSignal.abort(), env: {}, stdout: output, stderr: output, envoy };
}

describe('a sidecar fails before it connects', () => {
  it('when its host cannot start Envoy', async () => {
    await expect(runDataplane(SETTINGS, hostWith(undefined))).rejects.toThrow('needs a host that can start Envoy');
  });

  it('when Envoy is missing', async () => {
    await expect(runDataplane(SETTINGS, hostWith(MISSING_ENVOY))).rejects.toThrow('no Envoy here');
  });

  it('when its token cannot be sent, although it may end with a line break', async () => {
    const runWith = (token: string) => runDataplane({ ...SETTINGS, staticToken: new Secret(token) }, hostWith(MISSING_ENVOY));
    await expect(runWith('one\ntwo')).rejects.toThrow(/^the static token contains a character that is not printable ASCII$/);
    await expect(runWith('one\n')).rejects.toThrow('no Envoy here');
  });

  it('when other machines could reach its xDS port', async () => {
    const settings = { ...SETTINGS, xdsBindAddr: '0.0.0.0' };
    await expect(runDataplane(settings, hostWith(MISSING_ENVOY))).rejects.toThrow('xdsBindAddr must be a loopback address');
  });
});
