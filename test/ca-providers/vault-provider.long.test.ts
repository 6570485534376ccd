import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createCsr, generatePrivateKey, parseCertificate, parseCsr, type SpiffeId } from '@lictor/pki/internal';
import { caProviderContract } from '@lictor/pki/testing';
import { type Responder, startServer, type TestServer } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { until } from '../support/process.ts';
import { PAGE } from './support/page.ts';
import { createVaultProvider, startProvider, WEB } from './support/provider.ts';
import { CREATING_POLICY, HAS_VAULT, TestVault, USING_POLICY } from './support/vault.ts';

const HOUR_MS = 3600_000;

describe.skipIf(!HAS_VAULT)('the provider with real Vault', () => {
  let vault: TestVault;
  beforeAll(async () => {
    vault = await TestVault.start();
  });
  afterAll(() => vault.stop());

  describe('and the policy of the manual', () => {
    let config: Record<string, unknown>;
    let otherConfig: Record<string, unknown>;
    const cases = caProviderContract(() => ({
      config,
      otherConfig,
      create: createVaultProvider,
      signsIntermediates: false,
      usesSystemTime: true,
    }));
    beforeAll(async () => {
      config = { ...(await vault.config()) };
      otherConfig = { ...(await vault.config()), PrivateKeyType: 'ec', PrivateKeyBits: 384 };
    });
    for (const { name, run } of cases) it(name, run);
  });

  it('is the version that the manual names', async () => {
    expect(await vault.get('sys/seal-status')).toMatchObject({ version: /tested with Vault ([\d.]+\d)/.exec(PAGE)?.[1] });
  });

  describe('policies', () => {
    async function useEverything(config: object): Promise<void> {
      const { provider, rootPem, leaf } = await startProvider(config);
      await leaf();
      await provider.renewIntermediate?.();
      await provider.crossSign(parseCertificate(rootPem));
      await provider.cleanup();
    }

    it('need nothing below sys/ for mounts that exist, which stay', async () => {
      const mounts = await vault.existingMounts();
      await useEverything(await vault.config(mounts, USING_POLICY));
      expect(await vault.keys(mounts.RootPKIPath)).toHaveLength(1);
      await expect(vault.keys(mounts.IntermediatePKIPath)).rejects.toThrow('404 {"errors":[]}');
    });

    const rules = (CREATING_POLICY.split('# Without these')[0] ?? '').split('\n').filter((line) => line.startsWith('path'));
    it.each(rules.map((rule) => [/"(.*?)"/.exec(rule)?.[1] ?? '', rule]))(
      'are named in the error when they lack %s',
      async (path, rule) => {
        const mounts = vault.newMounts();
        const pattern = path
          .replace('connect-root', mounts.RootPKIPath)
          .replace('connect-intermediate', mounts.IntermediatePKIPath)
          .replace('+', '[\\w-]+');
        await expect(useEverything(await vault.config(mounts, CREATING_POLICY.replace(rule, '')))).rejects.toThrow(
          new RegExp(`^[A-Z]+ (${pattern}): permission denied: the token's policy in Vault needs path "\\1" { capabilities = \\[.+\\] }$`),
        );
      },
    );

    it.each(['root/sign-intermediate', 'config/issuers'])('leave no key behind when they lack %s', async (path) => {
      const mounts = await vault.existingMounts();
      await expect(startProvider(await vault.config(mounts, USING_POLICY.replace(path, 'other')))).rejects.toThrow('permission denied');
      await expect(vault.keys(mounts.IntermediatePKIPath)).rejects.toThrow('404');
    });
  });

  describe('certificates', () => {
    it('have the configured lifetimes and keys', async () => {
      const lifetimes = {
        leaf_cert_ttl: '2h',
        intermediate_cert_ttl: '100h',
        root_cert_ttl: '1000h',
        private_key_type: 'rsa',
        private_key_bits: 2048,
      };
      const { provider, rootPem, leaf } = await startProvider({ ...(await vault.config()), ...lifetimes });
      const chain = [await leaf(), parseCertificate(await provider.activeLeafSigningCert()), parseCertificate(rootPem)];
      expect(chain.map(({ notBeforeMs, notAfterMs }) => Math.round((notAfterMs - notBeforeMs) / HOUR_MS))).toEqual([2, 100, 1000]);
      expect(chain.map(({ spki }) => spki.length > 256)).toEqual([false, true, true]);
    });

    it('end with a root that expires sooner, after which nothing is signed', async () => {
      const { provider, rootPem, leaf, clock } = await startProvider(await vault.config(await vault.existingMounts('10h')));
      const { notAfterMs } = parseCertificate(rootPem);
      expect([parseCertificate(await provider.activeLeafSigningCert()).notAfterMs, (await leaf()).notAfterMs]).toEqual([
        notAfterMs,
        notAfterMs,
      ]);
      clock.jumpWallClock(11 * HOUR_MS);
      await expect(leaf()).rejects.toMatchObject({ code: 'signer-expired' });
    });

    it('have the identity that the server has authorised, and the names of the request', async () => {
      const { provider } = await startProvider(await vault.config());
      const id: SpiffeId = { kind: 'agent', trustDomain: WEB.trustDomain, partition: 'default', datacenter: 'dc1', node: 'n1' };
      const names = { dnsNames: ['*.ingress.consul', 'localhost'], ips: ['127.0.0.1', '::1'] };
      const csr = parseCsr(createCsr({ id: { ...id, trustDomain: 'placeholder.consul' }, key: await generatePrivateKey(), ...names }));
      const leaf = parseCertificate(await provider.sign({ csr, id }));
      expect(leaf).toMatchObject({ uris: [`spiffe://${WEB.trustDomain}/agent/client/dc/dc1/id/n1`], ...names });
    });

    it('do not get the common name of a request, which could be that of a server', async () => {
      const { provider } = await startProvider(await vault.config());
      const request = `req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ${vault.folder}/unused.key -subj /CN=server.dc1.consul`;
      const csr = parseCsr(execFileSync('openssl', request.split(' '), { encoding: 'utf8', stdio: 'pipe' }));
      expect(parseCertificate(await provider.sign({ csr, id: WEB })).raw.includes('server.dc1')).toBe(false);
    });

    it('come with the chain of an external root', async () => {
      const { mounts, companyPem } = await vault.externalRoot();
      const { provider } = await startProvider(await vault.config(mounts));
      expect(await provider.rootChain?.()).toBe(companyPem);
    });
  });

  describe('intermediates', () => {
    it('leave one key after renewals, during which every leaf is signed', async () => {
      const config = await vault.config();
      const { provider, leaf } = await startProvider(config);
      for (let round = 0; round < 3; round++) await Promise.all([leaf(), provider.renewIntermediate?.(), leaf(), leaf()]);
      expect(await vault.keys(config.IntermediatePKIPath)).toHaveLength(1);
    });

    it('are followed when another server has replaced them', async () => {
      const config = await vault.config();
      const [first, second] = [await startProvider(config), await startProvider(config)];
      const renewed = parseCertificate((await second.provider.renewIntermediate?.()) ?? '');
      expect((await first.leaf()).issuer).toEqual(renewed.subject);
    });

    it('of two roots share a mount during a rotation, and one that is given up restores the other', async () => {
      const config = await vault.config();
      const old = await startProvider(config);
      const signer = await old.provider.activeLeafSigningCert();
      const next = await startProvider(await vault.config({ ...vault.newMounts(), IntermediatePKIPath: config.IntermediatePKIPath }));
      expect((await old.leaf()).issuer).toEqual(parseCertificate(signer).subject);
      await next.provider.cleanup();
      expect(await (await startProvider(config)).provider.activeLeafSigningCert()).toBe(signer);
    });

    it('of another trust domain are neither used nor deleted', async () => {
      const config = await vault.config();
      const ours = await startProvider(config);
      const theirs = await startProvider(config, '99999999-2222-3333-4444-555555555555');
      expect((await theirs.leaf()).issuer).not.toEqual((await ours.leaf()).issuer);
      await theirs.provider.cleanup();
      await ours.leaf();
    });

    it('take their mount with them when Lictor has made it, and never the root', async () => {
      const config = await vault.config();
      await (await startProvider(config)).provider.cleanup();
      const mounted = Object.keys((await vault.get('sys/mounts')).data);
      expect(mounted).toContain(`${config.RootPKIPath}/`);
      expect(mounted).not.toContain(`${config.IntermediatePKIPath}/`);
    });

    it('do not displace a root when the paths are mixed up', async () => {
      const IntermediatePKIPath = (await vault.existingMounts()).RootPKIPath;
      await expect(startProvider(await vault.config({ ...vault.newMounts(), IntermediatePKIPath }))).rejects.toThrow('holds a root CA');
    });

    it('are not renewed under another default issuer of the root mount', async () => {
      const config = await vault.config();
      const { provider, leaf } = await startProvider(config);
      const { data } = await vault.put(`${config.RootPKIPath}/root/rotate/internal`, { common_name: 'next', key_type: 'ec' });
      await vault.put(`${config.RootPKIPath}/config/issuers`, { default: data['issuer_id'] });
      await expect(provider.renewIntermediate?.()).rejects.toThrow('is no longer the root of the mesh');
      await leaf();
    });
  });

  describe('connections', () => {
    async function serve(respond: Responder): Promise<TestServer & { readonly Address: string }> {
      const server = await startServer(respond);
      onTestFinished(() => server.close());
      return { ...server, Address: `http://${server.address}` };
    }

    it('carry the namespace of each mount', async () => {
      // Vault's open edition has no namespaces, so this proxy records the header and passes the request on without it.
      const proxy = await serve(({ method, url, headers, body }, response) => {
        const init = { method, headers: { 'x-vault-token': String(headers['x-vault-token']) }, ...(body !== '' && { body }) };
        void fetch(vault.address + url, init).then(async (answer) => response.writeHead(answer.status).end(await answer.text()));
      });
      const config = { ...(await vault.config()), Address: proxy.Address, Namespace: 'team', root_pki_namespace: 'security' };
      await (await startProvider({ ...config, IntermediatePKINamespace: 'team/mesh' })).leaf();
      const seen = proxy.requests.map(
        ({ url, headers }) => `${/-root|-intermediate|auth/.exec(url)?.[0]} ${String(headers['x-vault-namespace'])}`,
      );
      expect(new Set(seen)).toEqual(new Set(['auth team', '-root security', '-intermediate team/mesh']));
    });

    it('follow a standby node to the active one, and take paths with slashes and a socket', async () => {
      const standby = await serve(({ url }, response) => response.writeHead(307, { location: vault.address + url }).end());
      const config = await vault.config();
      await (await startProvider({ ...config, Address: `${standby.Address}/`, RootPKIPath: `/${config.RootPKIPath}//` })).leaf();
      await (await startProvider({ ...config, Address: `unix://${vault.folder}/socket` })).leaf();
    });

    it("use the TLS settings, and verify Vault's name", async () => {
      const file = (name: string): string => join(vault.folder, name);
      const config = { ...(await vault.config()), Address: vault.tlsAddress, CertFile: file('cert.pem'), KeyFile: file('key.pem') };
      mkdirSync(file('cas'));
      vault.write('cas/ca.pem', readFileSync(file('ca.pem'), 'utf8'));
      await startProvider({ ...config, CAFile: file('ca.pem'), TLSServerName: 'vault.test' });
      await startProvider({ ...config, ca_path: file('cas'), tls_server_name: 'vault.test' });
      await startProvider({ ...config, TLSSkipVerify: true });
      await expect(startProvider({ ...config, CAFile: file('ca.pem') })).rejects.toThrow(/^GET auth\/token\/lookup-self: .*127\.0\.0\.1/);
      await expect(startProvider({ ...config, TLSServerName: 'vault.test' })).rejects.toThrow(/certificate/);
      await expect(startProvider({ ...config, TLSSkipVerify: true, CertFile: '', KeyFile: '' })).rejects.toThrow(
        'GET auth/token/lookup-self: ',
      );
      await expect(startProvider({ ...config, CAFile: file('none.pem') })).rejects.toThrow('none.pem: no such file or directory');
    });

    it("report Vault's rate limit as one", async () => {
      const config = await vault.config();
      const { leaf } = await startProvider(config);
      await vault.put('sys/quotas/rate-limit/slow', { path: `${config.IntermediatePKIPath}/`, rate: 1, interval: '1h' });
      await leaf();
      await expect(leaf()).rejects.toMatchObject({ code: 'rate-limited' });
    });

    it('end at their time limit, with the path in the error', async () => {
      const { leaf, clock } = await startProvider(await vault.config());
      vault.signal('SIGSTOP');
      onTestFinished(() => vault.signal('SIGCONT'));
      const failure = expect(leaf()).rejects.toThrow(/^PUT \S+\/sign\/lictor-leaf: no answer within 20s$/);
      await until(() => clock.pendingTimers === 2);
      await clock.advance(20_000);
      await failure;
    });
  });
});
