import { inspect } from 'node:util';
import { FakeClock } from '@lictor/base/testing';
import { allowAll } from '@lictor/mesh/internal';
import { type CaProvider, createCsr, generatePrivateKey, type LeafSigningRequest } from '@lictor/pki/internal';
import { type CaConfigurationRequest, LictorError } from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { CA_SET_ROOTS_AND_CONFIG } from '../fsm/commands/connect-ca.ts';
import { createTestServer } from '../testing/server.ts';
import { DEFAULT_CALL_TIMEOUT_MS } from './guarded-provider.ts';
import { readCaConfig } from './roots.ts';
import { caRequest, useTestCa } from './testing/harness.ts';
import { HttpSigner, HttpSignerProvider, SIGNER_TOKEN } from './testing/http-signer.ts';

const mesh = useTestCa();
let signer: HttpSigner;
let instances: HttpSignerProvider[];

beforeEach(async () => {
  signer = await new HttpSigner(mesh.harness.clock).start();
  instances = [];
  useProvider(() => new HttpSignerProvider());
});
afterEach(() => signer.stop());

/** Replaces the CA by that of a new leader, which has the provider `signer`. */
function useProvider(create: () => HttpSignerProvider, caConfig: CaConfigurationRequest | null = null): void {
  const factory = (): CaProvider => {
    const provider = create();
    instances.push(provider);
    return provider;
  };
  mesh.ca.stop();
  mesh.ca = mesh.harness.createCa({ caConfig }, () => new Map([['signer', factory]]));
}

function toSigner(more: Readonly<Record<string, unknown>> = {}): CaConfigurationRequest {
  return caRequest({ ...signer.config(), CSRMaxPerSecond: 0, ...more }, { Provider: 'signer' });
}

async function startWithSigner(): Promise<void> {
  await mesh.ca.start();
  await mesh.ca.configure(toSigner());
}

/** Resolves with the error of a call, so that the test can go on before it awaits the failure. */
function failureOf(call: Promise<unknown>): Promise<unknown> {
  return call.then(
    () => undefined,
    (error: unknown) => error,
  );
}

describe('an external CA', () => {
  it('takes over from the built-in one and hands back to it, with chains that the former root verifies', async () => {
    await mesh.ca.start();
    const builtin = mesh.harness.activeRoot();
    await mesh.ca.configure(toSigner());
    const external = mesh.harness.activeRoot();
    const chain = await mesh.leafFor('web');
    expect(external.Name).toBe('signer CA Primary Cert');
    expect([mesh.isTrusted(chain, builtin.RootCert), mesh.isTrusted(chain, external.RootCert)]).toEqual([true, true]);
    expect([mesh.providerRecords(), signer.mounts]).toEqual([0, ['mesh']]);

    await mesh.ca.configure(caRequest({}));
    const next = await mesh.leafFor('web');
    expect([mesh.isTrusted(next, external.RootCert), mesh.isTrusted(next)]).toEqual([true, true]);
    expect([mesh.providerRecords(), signer.mounts]).toEqual([1, []]);
    expect(instances[0]?.isStopped).toBe(true);
  });

  it('keeps its root under a new leader', async () => {
    await startWithSigner();
    const root = mesh.harness.activeRoot();
    useProvider(() => new HttpSignerProvider());
    await mesh.ca.start();
    expect(mesh.isTrusted(await mesh.leafFor('web'), root.RootCert)).toBe(true);
  });

  it('keeps its key when the outcome of its activation is unknown', async () => {
    await mesh.ca.start();
    mesh.harness.before.set(CA_SET_ROOTS_AND_CONFIG, () => {
      throw new LictorError('outcome-unknown', 'leadership lost while committing log');
    });
    await expect(mesh.ca.configure(toSigner())).rejects.toMatchObject({ code: 'outcome-unknown' });
    expect(signer.mounts).toEqual(['mesh']);
  });

  it('cannot give a caller the certificate of another identity', async () => {
    class Confused extends HttpSignerProvider {
      override sign({ csr }: LeafSigningRequest): Promise<string> {
        return super.sign({ csr, id: mesh.harness.serviceId('admin') });
      }
    }
    useProvider(() => new Confused());
    await startWithSigner();
    await expect(mesh.leafFor('web')).rejects.toThrow('the CA provider returned a certificate that is not a leaf for');
  });

  it('cannot have the name of the built-in one', () => {
    expect(() => mesh.harness.createCa({}, () => new Map([['consul', () => new HttpSignerProvider()]]))).toThrow(
      '"consul" is the name of the built-in provider',
    );
  });
});

describe('a slow external CA', () => {
  it('signs until the time limit, and other leaves meanwhile', async () => {
    await startWithSigner();
    const held = signer.hold('sign');
    const slow = mesh.leafFor('web');
    const request = await held;
    await mesh.harness.clock.advance(DEFAULT_CALL_TIMEOUT_MS - 1);
    expect(mesh.isTrusted(await mesh.leafFor('db'))).toBe(true);
    request.answer();
    expect(mesh.isTrusted(await slow)).toBe(true);
  });

  it('finishes its leaves before it is stopped for a new configuration with the same root', async () => {
    await startWithSigner();
    const [first] = instances;
    const held = signer.hold('sign');
    const slow = mesh.leafFor('web');
    const request = await held;
    await mesh.ca.configure(toSigner({ LeafCertTTL: '24h' }));
    expect(first?.isStopped).toBe(false);
    request.answer();
    expect(mesh.isTrusted(await slow)).toBe(true);
    expect([first?.isStopped, signer.mounts]).toEqual([true, ['mesh']]);
  });
});

describe('an external CA that hangs', () => {
  it('in `configure` does not keep the active CA from signing, and is given up at the time limit', async () => {
    await mesh.ca.start();
    const held = signer.hold('login');
    const failure = failureOf(mesh.ca.configure(toSigner()));
    const request = await held;
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
    await mesh.harness.clock.advance(DEFAULT_CALL_TIMEOUT_MS);
    expect(await failure).toMatchObject({ code: 'deadline-exceeded', message: 'CA provider "signer" did not finish configure within 30s' });
    await request.abandoned;
    expect([readCaConfig(mesh.harness.reader())?.Provider, instances[0]?.isStopped]).toEqual(['consul', true]);
    await mesh.ca.configure(toSigner());
    expect(mesh.harness.activeRoot().Name).toBe('signer CA Primary Cert');
  });

  it('has the time limit that its provider asks for', async () => {
    useProvider(() => Object.assign(new HttpSignerProvider(), { callTimeoutMs: 5000 }));
    await startWithSigner();
    const held = signer.hold('sign');
    const failure = failureOf(mesh.leafFor('web'));
    await held;
    await mesh.harness.clock.advance(5000);
    expect(await failure).toMatchObject({ message: 'CA provider "signer" did not finish sign within 5s' });
  });

  it('loses its requests with the leadership', async () => {
    await startWithSigner();
    const held = signer.hold('sign');
    const failure = failureOf(mesh.leafFor('web'));
    const request = await held;
    mesh.ca.stop();
    expect(await failure).toMatchObject({ code: 'no-leader' });
    await request.abandoned;
    expect(instances[0]?.isStopped).toBe(true);
  });

  it('in `cleanup` does not undo the rotation away from it', async () => {
    await startWithSigner();
    const held = signer.hold('remove');
    const rotation = mesh.ca.configure(caRequest({}));
    await held;
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
    await mesh.harness.clock.advance(DEFAULT_CALL_TIMEOUT_MS);
    await rotation;
    expect(mesh.harness.activeRoot().Name).toBe('Consul CA Primary Cert');
  });

  it('delays the start of a server by two seconds, and not its stop', async () => {
    const clock = new FakeClock();
    const held = signer.hold('login');
    const starting = createTestServer(
      { caConfig: toSigner() },
      { clock, caProviders: new Map([['signer', () => new HttpSignerProvider()]]) },
    );
    const request = await held;
    await clock.advance(2000);
    await (await starting).stop();
    await expect(request.abandoned).resolves.toBeDefined();
  });
});

describe('an external CA that is down', () => {
  it('fails leaves with the reason, and signs again when it is back', async () => {
    await startWithSigner();
    await signer.stop();
    await expect(mesh.leafFor('web')).rejects.toThrow(/^CA provider "signer" failed: fetch failed: connect ECONNREFUSED/);
    await signer.start();
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });

  it('is tried again by a new leader', async () => {
    await startWithSigner();
    await signer.stop();
    useProvider(() => new HttpSignerProvider());
    await mesh.ca.start();
    await expect(mesh.leafFor('web')).rejects.toThrow('CA is uninitialized');
    await signer.start();
    await mesh.harness.clock.advance(1000);
    await vi.waitFor(async () => expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true), { timeout: 20_000 });
  });

  it('can be replaced only without cross-signing', async () => {
    await startWithSigner();
    await signer.stop();
    await expect(mesh.ca.configure(caRequest({}))).rejects.toThrow('ECONNREFUSED');
    expect(mesh.providerRecords()).toBe(0);
    await mesh.ca.configure(caRequest({}, { ForceWithoutCrossSigning: true }));
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });
});

describe('the secrets of a provider', () => {
  it('are hidden in its configuration, and kept when that is written back', async () => {
    const server = await createTestServer({}, { caProviders: new Map([['signer', () => new HttpSignerProvider()]]) });
    try {
      await server.port.call('ConnectCA.ConfigurationSet', toSigner());
      const { Config } = (await server.port.call('ConnectCA.ConfigurationGet', {})).value;
      expect(Config).toEqual({ ...toSigner().Config, Token: '<hidden>' });
      await server.port.call('ConnectCA.ConfigurationSet', toSigner({ ...Config, LeafCertTTL: '24h' }));
      const { TrustDomain: trustDomain } = (await server.port.call('ConnectCA.Roots', {})).value;
      const id = { kind: 'mesh-gateway', trustDomain, partition: 'default', datacenter: 'dc1' } as const;
      const { value } = await server.port.call('ConnectCA.Sign', { csr: createCsr({ id, key: await generatePrivateKey() }) });
      expect(value.CertPEM).toContain('BEGIN CERTIFICATE');
    } finally {
      await server.stop();
    }
  });

  it('are removed from its errors and from the log', async () => {
    const request = toSigner({ Token: 'wrong-secret' });
    useProvider(() => new HttpSignerProvider(), request);
    await mesh.ca.start();
    const failure = await failureOf(mesh.ca.configure(request));
    expect(failure).toMatchObject({ message: 'error configuring provider: token <hidden> is not valid' });
    const printed = inspect([failure, mesh.harness.logger.lines], { depth: null });
    expect(printed).toContain('Failed to initialize Connect CA');
    expect(printed).not.toContain('wrong-secret');
  });

  it('are all but the common settings on a server that does not have the provider', () => {
    const Config = { Address: 'https://ca', Token: SIGNER_TOKEN, leaf_cert_ttl: '1h' };
    expect(mesh.ca.publicConfig({ Provider: 'other', Config })).toEqual({ Address: '<hidden>', Token: '<hidden>', leaf_cert_ttl: '1h' });
  });
});

describe('a provider that was written without signals and secret keys', () => {
  class Released extends HttpSignerProvider {
    override configure(options: Parameters<CaProvider['configure']>[0]): Promise<void> {
      return super.configure(options);
    }
  }

  beforeEach(() => useProvider(() => Object.assign(new Released(), { secretConfigKeys: undefined })));

  it('signs, and has all of its own settings hidden', async () => {
    await startWithSigner();
    const { value } = await mesh.ca.sign(await mesh.harness.csr(mesh.harness.serviceId('web')), allowAll);
    expect(value.Service).toBe('web');
    expect(mesh.ca.publicConfig(toSigner())).toEqual({ Address: '<hidden>', Token: '<hidden>', Mount: '<hidden>', CSRMaxPerSecond: 0 });
  });

  it('does not block the next leadership when it hangs', async () => {
    await mesh.ca.start();
    const held = signer.hold('login');
    const failure = failureOf(mesh.ca.configure(toSigner()));
    await held;
    mesh.ca.stop();
    expect(await failure).toMatchObject({ code: 'no-leader' });
    await mesh.ca.start();
    expect(mesh.isTrusted(await mesh.leafFor('web'))).toBe(true);
  });
});
