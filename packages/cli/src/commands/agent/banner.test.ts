import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isGossipEncrypted } from '@lictor/agent/internal';
import { loadConfig, NOTHING_REQUESTED, systemLoadEnvironment } from '@lictor/config/internal';
import { API_VERSION, LICTOR_VERSION } from '@lictor/protocol/internal';
import { afterEach, describe, expect, it } from 'vitest';
import { formatBanner } from './banner.ts';

const folders: string[] = [];
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true });
});

/** The banner's lines, for an agent with these options; `keyring`: a keyring file is there. */
function bannerOf(hcl: string, keyring = false): readonly string[] {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-banner-'));
  folders.push(folder);
  if (keyring) {
    mkdirSync(join(folder, 'data', 'serf'), { recursive: true });
    writeFileSync(join(folder, 'data', 'serf', 'local.keyring'), '["x"]');
  }
  writeFileSync(join(folder, 'a.hcl'), `data_dir = "${join(folder, 'data')}" bind_addr = "127.0.0.1" ${hcl}`);
  const config = loadConfig({ ...NOTHING_REQUESTED, configPaths: [join(folder, 'a.hcl')] }, systemLoadEnvironment);
  return formatBanner(config, isGossipEncrypted(config))
    .split('\n')
    .map((line) => line.trim());
}

describe('the banner', () => {
  it.each([
    ['', false, 'false', 'false'],
    ['encrypt = "MDEyMzQ1Njc4OWFiY2RlZg=="', false, 'true', 'false'],
    ['', true, 'true', 'false'],
    ['disable_keyring_file = true', true, 'false', 'false'],
    ['auto_encrypt { tls = true }', false, 'false', 'true'],
    ['server = true bootstrap = true auto_encrypt { allow_tls = true }', false, 'false', 'true'],
  ])('%s, keyring file %s: gossip is encrypted: %s, auto-encrypt: %s', (hcl, keyring, gossip, autoEncrypt) => {
    const shown = bannerOf(hcl, keyring).filter((line) => /^(Gossip Encryption|Auto-Encrypt-TLS):/.test(line));
    expect(shown).toEqual([`Gossip Encryption: ${gossip}`, `Auto-Encrypt-TLS: ${autoEncrypt}`]);
  });

  it('shows the version of Lictor and the level of Consul’s API', () => {
    const banner = bannerOf('');
    expect(banner).toContain(`Lictor: '${LICTOR_VERSION}'`);
    expect(banner).toContain(`Version: '${API_VERSION}' (of Consul's API)`);
    expect(banner.join('\n')).not.toContain('1970');
  });

  it.each([
    ['', []],
    ['ui_config { enabled = true }', ['Web UI: http://127.0.0.1:8500/ui/']],
    ['ui_config { enabled = true content_path = "/mesh" } client_addr = "0.0.0.0"', ['Web UI: http://127.0.0.1:8500/mesh/']],
    ['ui_config { enabled = true } client_addr = "::" ports { http = -1 https = 8501 }', ['Web UI: https://[::1]:8501/ui/']],
    ['ui_config { enabled = true } addresses { http = "unix:///run/lictor.sock" }', []],
  ])('shows the address of the web UI where a browser can open it: %s', (hcl, shown) => {
    expect(bannerOf(hcl).filter((line) => line.startsWith('Web UI'))).toEqual(shown);
  });

  it('shows no port on which nothing listens', () => {
    const off = 'HTTPS: -1, gRPC: -1, gRPC-TLS: -1';
    expect(bannerOf('')).toContain(`Client Addr: [127.0.0.1] (HTTP: 8500, ${off}, DNS: 8600)`);
    expect(bannerOf('')).toContain('Cluster Addr: 127.0.0.1 (LAN: 8301, WAN: -1)');
    expect(bannerOf('server = true bootstrap = true ports { grpc = 8502 }')).toContain('Cluster Addr: 127.0.0.1 (LAN: 8301, WAN: 8302)');
    expect(bannerOf('server = true bootstrap = true ports { grpc = 8502 }')).toContain(
      'Client Addr: [127.0.0.1] (HTTP: 8500, HTTPS: -1, gRPC: 8502, gRPC-TLS: 8503, DNS: 8600)',
    );
  });
});
