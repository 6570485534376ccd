import { X509Certificate } from 'node:crypto';
import { seededRandom } from '@lictor/base';
import { describe, expect, it } from 'vitest';
import { namesOf } from '../common/names.ts';
import { settingsWith } from '../testing/settings.ts';
import { createAuthority } from './authority.ts';
import { mustGetText } from './secrets.ts';
import { createServerSecret, reasonToRenew } from './server-certificate.ts';

const NOW_MS = Date.UTC(2030, 0, 1);
const deps = { clock: { now: () => NOW_MS }, random: seededRandom(1) };
const settings = settingsWith({ global: { tls: { serverAdditionalDNSSANs: ['mesh.example'], serverAdditionalIPSANs: ['2001:DB8::1'] } } });
const authority = await createAuthority(deps);
const secret = await createServerSecret(authority, settings, deps);

describe("the servers' certificate", () => {
  it("has the names of their Services and pods, and the user's", () => {
    const certificate = new X509Certificate(mustGetText(secret, 'tls.crt'));
    const { serverTlsName, serverHost } = namesOf(settings);
    const hosts = [serverTlsName, serverHost, `lictor-server-0.${serverHost}`, 'lictor-api.lictor.svc', 'lictor-ui.lictor', 'mesh.example'];
    expect(hosts.filter((host) => certificate.checkHost(host) === undefined)).toEqual([]);
    expect(certificate.checkIP('2001:db8::1')).toBeDefined();
  });

  it('is replaced when it is due, or when its names or its CA have changed', async () => {
    expect(reasonToRenew(secret, authority, settings, Date.UTC(2030, 7, 1))).toBeUndefined();
    expect(reasonToRenew(secret, authority, settings, Date.UTC(2030, 9, 1))).toBe('it is due');
    expect(reasonToRenew(secret, authority, settings, NOW_MS - 48 * 3_600_000)).toBe('it is due');
    expect(reasonToRenew(secret, authority, settingsWith(), NOW_MS)).toBe('its names have changed');
    expect(reasonToRenew(secret, await createAuthority(deps), settings, NOW_MS)).toBe('the CA has changed');
  });

  it('is left alone when another program has written its Secret', () => {
    const foreign = { ...secret, metadata: { name: secret.metadata.name } };
    expect(reasonToRenew(foreign, authority, settingsWith(), Date.UTC(2040, 0, 1))).toBeUndefined();
  });
});
