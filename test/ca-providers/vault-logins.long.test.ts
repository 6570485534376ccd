import { generateKeyPairSync, sign } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { json, startServer } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { until } from '../support/process.ts';
import { type Started, startProvider } from './support/provider.ts';
import { CREATING_POLICY, HAS_VAULT, type Mounts, TestVault } from './support/vault.ts';

const MINUTE_MS = 60_000;
const issuerKeys = generateKeyPairSync('rsa', { modulusLength: 2048 });

function createJwt(claims: object): string {
  const now = Math.floor(Date.now() / 1000);
  const parts = [
    { alg: 'RS256', typ: 'JWT' },
    { iat: now, nbf: now, exp: now + 3600, aud: ['vault'], ...claims },
  ];
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  return `${signed}.${sign('sha256', Buffer.from(signed), issuerKeys.privateKey).toString('base64url')}`;
}

function countOf({ logger }: Started, message: string): number {
  return logger.lines.filter((line) => line.message.startsWith(message)).length;
}

/** Advances the provider's clock, and waits for the log line that this causes. */
async function advanceUntil(started: Started, byMs: number, message: string): Promise<void> {
  const before = countOf(started, message);
  await started.clock.advance(byMs);
  await until(
    () => countOf(started, message) > before,
    () => `${message} in ${inspect(started.logger.lines)}`,
  );
}

describe.skipIf(!HAS_VAULT)('tokens of real Vault', () => {
  let vault: TestVault;
  let mounts: Mounts;
  let policies: readonly string[];
  beforeAll(async () => {
    vault = await TestVault.start();
    mounts = vault.newMounts();
    policies = [await vault.policy(CREATING_POLICY, mounts)];
  });
  afterAll(() => vault.stop());

  const withToken = async (settings: object): Promise<Started & { readonly token: string }> => {
    const token = (await vault.put('auth/token/create', { policies, ...settings })).auth.client_token;
    return { ...(await startProvider({ Address: vault.address, ...mounts, Token: token })), token };
  };
  const withLogin = (AuthMethod: object, settings: object = {}): Promise<Started> =>
    startProvider({ Address: vault.address, ...mounts, AuthMethod, ...settings });

  /** Signs, revokes all tokens of an auth method, and signs again, for which the provider must log in once more. */
  async function expectLoginAgain(started: Started, mountPath: string, change: () => unknown = () => undefined): Promise<void> {
    await started.leaf();
    await vault.put(`sys/leases/revoke-prefix/auth/${mountPath}`, { sync: true });
    await change();
    await Promise.all([started.leaf(), started.leaf(), started.leaf()]);
    expect(countOf(started, 'logged in')).toBe(2);
    expect(inspect(started.logger.lines, { depth: 9 })).not.toContain('hvs.');
  }

  describe('that are configured', () => {
    it('are renewed at half of their time, also after an outage', async () => {
      const started = await withToken({ period: '1h' });
      await advanceUntil(started, 30 * MINUTE_MS, 'renewed the Vault token');
      expect((await vault.put('auth/token/lookup', { token: started.token })).data).toHaveProperty('last_renewal_time');
      await vault.put('sys/seal');
      await advanceUntil(started, 30 * MINUTE_MS, 'failed to renew');
      await vault.unseal();
      await advanceUntil(started, 1000, 'renewed the Vault token');
      started.provider.stop();
      expect(started.clock.pendingTimers).toBe(0);
    });

    it('get a warning when they are going to expire', async () => {
      expect(countOf(await withToken({ ttl: '1h', renewable: false }), 'the Vault token cannot be renewed')).toBe(1);
      const started = await withToken({ ttl: '1h' });
      await vault.put('sys/auth/token/tune', { default_lease_ttl: '10m', max_lease_ttl: '20m' });
      onTestFinished(async () => void (await vault.put('sys/auth/token/tune', { default_lease_ttl: 'system', max_lease_ttl: 'system' })));
      await advanceUntil(started, 30 * MINUTE_MS, 'the Vault token cannot be renewed');
    });

    it('are told from a missing policy once they are revoked, and no longer renewed', async () => {
      const started = await withToken({ period: '1h' });
      await vault.put('auth/token/revoke', { token: started.token });
      await expect(started.leaf()).rejects.toThrow('lictor-leaf: Vault does not accept the token: it has expired, was revoked');
      await advanceUntil(started, 30 * MINUTE_MS, 'failed to renew');
      expect(started.clock.pendingTimers).toBe(0);
    });
  });

  describe('come from a login by', () => {
    async function createAppRole(mountPath: string, settings: object = {}): Promise<{ role_id: string; secret_id: string }> {
      await vault.put(`sys/auth/${mountPath}`, { type: 'approle' });
      await vault.put(`auth/${mountPath}/role/ca`, { token_policies: policies, token_ttl: '1h', ...settings });
      const role_id = (await vault.get(`auth/${mountPath}/role/ca/role-id`)).data['role_id'] ?? '';
      return { role_id, secret_id: (await vault.put(`auth/${mountPath}/role/ca/secret-id`)).data['secret_id'] ?? '' };
    }

    it('AppRole, with files that are read for each login', async () => {
      const { role_id, secret_id } = await createAppRole('approle', { secret_id_num_uses: 1 });
      const Params = {
        role_id_file_path: vault.write('role-id', `${role_id}\n`),
        secret_id_file_path: vault.write('secret-id', secret_id),
      };
      await expectLoginAgain(await withLogin({ Type: 'approle', Params }), 'approle', async () => {
        vault.write('secret-id', (await vault.put('auth/approle/role/ca/secret-id')).data['secret_id'] ?? '');
      });
      await expect(withLogin({ Type: 'approle', Params })).rejects.toThrow('PUT auth/approle/login: status 400: invalid role or secret ID');
    });

    it('AppRole, again before a token reaches its maximum lifetime', async () => {
      const params = await createAppRole('short/lived', { token_max_ttl: '1h' });
      const started = await withLogin({ type: 'approle', mount_path: 'short/lived/', params });
      await vault.put('auth/short/lived/role/ca', { token_ttl: '10m', token_max_ttl: '10m' });
      await advanceUntil(started, 30 * MINUTE_MS, 'renewed the Vault token');
      await advanceUntil(started, 5 * MINUTE_MS, 'logged in');
      await started.leaf();
    });

    it('AppRole, again for a batch token, which cannot be renewed', async () => {
      const started = await withLogin({
        Type: 'approle',
        MountPath: 'batch',
        Params: await createAppRole('batch', { token_type: 'batch' }),
      });
      await advanceUntil(started, 30 * MINUTE_MS, 'logged in');
      await started.leaf();
    });

    it('JWT', async () => {
      await vault.put('sys/auth/jwt', { type: 'jwt' });
      await vault.put('auth/jwt/config', { jwt_validation_pubkeys: [issuerKeys.publicKey.export({ type: 'spki', format: 'pem' })] });
      await vault.put('auth/jwt/role/ca', { role_type: 'jwt', user_claim: 'sub', bound_audiences: ['vault'], token_policies: policies });
      const jwt = createJwt({ sub: 'lictor' });
      await expectLoginAgain(await withLogin({ Type: 'jwt', Params: { role: 'ca', path: vault.write('jwt', jwt) } }), 'jwt');
      await withLogin({ Type: 'jwt', Params: { role: 'ca', jwt } });
      const path = join(vault.folder, 'missing');
      await expect(withLogin({ Type: 'jwt', Params: { role: 'ca', path } })).rejects.toThrow(`${path}: no such file or directory`);
    });

    it('Kubernetes, with the token that the pod has by then', async () => {
      const user = { username: 'system:serviceaccount:mesh:lictor', uid: 'uid-1' };
      const api = await startServer((_request, response) =>
        json(response, { status: { authenticated: true, user, audiences: ['vault'] } }),
      );
      onTestFinished(() => api.close());
      await vault.put('sys/auth/kubernetes', { type: 'kubernetes' });
      const kubernetes_ca_cert = readFileSync(join(vault.folder, 'ca.pem'), 'utf8');
      await vault.put('auth/kubernetes/config', {
        kubernetes_host: `http://${api.address}`,
        kubernetes_ca_cert,
        disable_local_ca_jwt: true,
      });
      const account = { bound_service_account_names: 'lictor', bound_service_account_namespaces: 'mesh', audience: 'vault' };
      await vault.put('auth/kubernetes/role/ca', { ...account, token_policies: policies });
      const claims = { sub: user.username, 'kubernetes.io': { namespace: 'mesh', serviceaccount: { name: 'lictor', uid: user.uid } } };
      const tokens = ['first', 'second'].map((jti) => createJwt({ ...claims, jti }));
      const started = await withLogin({
        Type: 'kubernetes',
        Params: { role: 'ca', token_path: vault.write('pod-token', tokens[0] ?? '') },
      });
      await expectLoginAgain(started, 'kubernetes', () => vault.write('pod-token', tokens[1] ?? ''));
      expect(new Set(api.requests.map(({ body }) => (JSON.parse(body) as { spec: { token: string } }).spec.token))).toEqual(
        new Set(tokens),
      );
    });

    it('AWS, with a request to STS that is signed for this Vault', async () => {
      const Arn = 'arn:aws:iam::123456789012:user/lictor';
      const result = `<GetCallerIdentityResult><Arn>${Arn}</Arn><UserId>AIDATEST</UserId><Account>123456789012</Account></GetCallerIdentityResult>`;
      const sts = await startServer((_request, response) => {
        response.writeHead(200, { 'content-type': 'text/xml' });
        response.end(`<GetCallerIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">${result}</GetCallerIdentityResponse>`);
      });
      onTestFinished(() => sts.close());
      const endpoint = `http://${sts.address}`;
      const access = { access_key: 'AKIDTEST', secret_key: 'test-secret', sts_endpoint: endpoint, region: 'eu-west-1' };
      await vault.put('sys/auth/aws', { type: 'aws' });
      await vault.put('auth/aws/config/client', {
        ...access,
        endpoint,
        iam_endpoint: endpoint,
        sts_region: access.region,
        iam_server_id_header_value: 'vault.test',
      });
      await vault.put('auth/aws/role/ca', {
        auth_type: 'iam',
        bound_iam_principal_arn: Arn,
        resolve_aws_unique_ids: false,
        token_policies: policies,
      });
      await expectLoginAgain(await withLogin({ Type: 'aws', Params: { ...access, role: 'ca', header_value: 'vault.test' } }), 'aws');
      expect(sts.requests[0]?.body).toBe('Action=GetCallerIdentity&Version=2011-06-15');
      expect(sts.requests[0]?.headers.authorization).toMatch(/Credential=AKIDTEST\/\d+\/eu-west-1\/sts\/.*x-vault-aws-iam-server-id/);
      await expect(withLogin({ Type: 'aws', Params: { ...access, role: 'ca' } })).rejects.toThrow('PUT auth/aws/login: status 400: ');
    });

    it('a password', async () => {
      await vault.put('sys/auth/userpass', { type: 'userpass' });
      await vault.put('auth/userpass/users/lictor', { password: 'swordfish', token_policies: policies });
      await expectLoginAgain(await withLogin({ Type: 'userpass', Params: { username: 'lictor', password: 'swordfish' } }), 'userpass');
    });

    it('a client certificate', async () => {
      const [CAFile = '', CertFile, KeyFile] = ['ca.pem', 'cert.pem', 'key.pem'].map((name) => join(vault.folder, name));
      await vault.put('sys/auth/cert', { type: 'cert' });
      await vault.put('auth/cert/certs/ca', { certificate: readFileSync(CAFile, 'utf8'), token_policies: policies });
      const tls = { Address: vault.tlsAddress, TLSServerName: 'vault.test', CAFile, CertFile, KeyFile };
      await expectLoginAgain(await withLogin({ Type: 'cert' }, tls), 'cert');
    });
  });
});
