import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { ROOT } from '../support/process.ts';

interface Service {
  readonly image: string;
  readonly hostname?: string;
  readonly network_mode?: string;
  readonly networks?: { readonly mesh: { readonly ipv4_address: string } };
  readonly ports?: readonly string[];
  readonly volumes?: readonly string[];
  readonly read_only?: boolean;
  readonly cap_drop?: readonly string[];
  readonly depends_on?: Readonly<Record<string, unknown>>;
}

const FOLDER = join(ROOT, 'deploy/compose');
const text = (path: string): string => readFileSync(join(FOLDER, path), 'utf8');
const { services, volumes } = parse(text('docker-compose.yml'), { merge: true }) as {
  services: Readonly<Record<string, Service>>;
  volumes: Readonly<Record<string, unknown>>;
};
const all = Object.entries(services);

describe('deploy/compose', () => {
  it('mounts only existing folders and volumes, and secrets only into the containers that use them', () => {
    for (const [name, { volumes: mounts = [] }] of all) {
      for (const [source = ''] of mounts.map((mount) => mount.split(':'))) {
        expect([name, source, source.startsWith('.') ? existsSync(join(FOLDER, source)) : source in volumes]).toEqual([name, source, true]);
        if (!/-secrets$|^operator$/.test(source) || name === 'secrets' || name === 'tokens') continue;
        expect(`${name.replace('-sidecar', '')}-secrets`).toBe(source);
      }
    }
  });

  it('runs containers without capabilities and with a read-only disk, and publishes ports only on loopback', () => {
    for (const [name, service] of all) expect([name, service.read_only, service.cap_drop]).toEqual([name, true, ['ALL']]);
    expect(all.flatMap(([, { ports = [] }]) => ports).filter((port) => !port.startsWith('127.0.0.1:'))).toEqual([]);
  });

  it('gives each agent, application and sidecar a fixed address', () => {
    for (const [name, { network_mode: mode, networks }] of all) {
      if (['secrets', 'tokens', 'ui'].includes(name)) continue;
      const node = mode?.replace('service:', '') ?? name;
      expect([name, services[node]?.networks?.mesh.ipv4_address]).toEqual([name, expect.stringMatching(/\.\d+$/)]);
      if (mode !== undefined) expect(networks).toBeUndefined();
    }
    const addresses = all.flatMap(([, { networks }]) => networks?.mesh?.ipv4_address ?? []);
    expect(new Set(addresses).size).toBe(addresses.length);
  });
});
