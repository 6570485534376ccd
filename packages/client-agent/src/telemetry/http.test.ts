import { get } from 'node:http';
import { createGunzip } from 'node:zlib';
import { readReply, startTestApi, type TestApi } from '@lictor/api/internal/testing';
import { FakeClock } from '@lictor/base/testing';
import { createTestConfig } from '@lictor/config/internal/testing';
import { Secret } from '@lictor/protocol/internal';
import { LogHub, MetricsRegistry } from '@lictor/telemetry';
import { afterEach, describe, expect, it } from 'vitest';

let api: TestApi;

afterEach(async () => {
  await api.close();
});

/** The text that a stream sends until it matches `until`; the connection is closed then. */
function readStream(
  path: string,
  until: RegExp,
  headers: Record<string, string> = {},
): Promise<{ text: string; encoding: string | undefined }> {
  return new Promise((resolve, reject) => {
    const request = get({ host: '127.0.0.1', port: api.port, path, headers }, (response) => {
      const encoding = response.headers['content-encoding'];
      const body = encoding === 'gzip' ? response.pipe(createGunzip()) : response;
      let text = '';
      body.on('data', (chunk: Buffer) => {
        text += chunk.toString();
        if (!until.test(text)) return;
        request.destroy();
        resolve({ text, encoding });
      });
      body.on('error', () => undefined);
    });
    request.on('error', (error) => (request.destroyed ? undefined : reject(error)));
  });
}

describe('live streams', () => {
  it.each([
    [{}, undefined],
    [{ 'Accept-Encoding': 'gzip' }, 'gzip'],
  ])('send log lines as they come, with %j', async (headers, encoding) => {
    const logs = new LogHub({ level: 'error', json: false, writers: [], clock: new FakeClock() });
    api = await startTestApi({ logs });
    const stream = readStream('/v1/agent/monitor?loglevel=debug', /second/, headers);
    await expect.poll(() => logs.isEnabled('debug')).toBe(true);
    logs.logger('agent').debug('first');
    logs.logger('agent').info('second', { token: new Secret('canary') });
    const { text, encoding: used } = await stream;
    expect(used).toBe(encoding);
    expect(text).toMatch(/\[DEBUG\] agent: first\n.*\[INFO\] {2}agent: second: token=<hidden>\n/s);
    await expect.poll(() => logs.isEnabled('debug')).toBe(false);
  });

  it('send each interval of metrics', async () => {
    const clock = new FakeClock();
    const registry = createRegistry(clock);
    api = await startTestApi({ metricsView: registry });
    const stream = readStream('/v1/agent/metrics/stream', /consul\.a/);
    await expect.poll(() => api.api.waiting).toBe(1);
    registry.start();
    registry.incrCounter('a');
    await clock.advance(10_000);
    expect((await stream).text).toContain('"Name": "consul.a"');
  });

  it.each(['bogus', 'constructor', '__proto__'])('refuse the unknown level %s', async (level) => {
    api = await startTestApi();
    const response = await api.request(`/v1/agent/monitor?loglevel=${level}`, { signal: AbortSignal.timeout(5000) });
    expect([response.status, await response.text()]).toEqual([400, `Unknown log level: ${level}`]);
  });
});

function createRegistry(clock: FakeClock): MetricsRegistry {
  return new MetricsRegistry({
    prefix: 'consul',
    hostname: 'host',
    disableHostname: true,
    prefixFilter: [],
    filterDefault: true,
    prometheusRetentionMs: 60_000,
    clock,
  });
}

describe('secrets (CVE-2020-28053)', () => {
  it('never leave through self, metrics, monitor or errors', async () => {
    const canary = 'canary-b1f7';
    const base = createTestConfig();
    const tokens = Object.fromEntries(Object.keys(base.tokens).map((kind) => [kind, new Secret(canary)])) as typeof base.tokens;
    const addresses = ['10.0.0.1', `provider=aws region=eu secret_access_key=${canary} tag_key=a`];
    const lan = { ...base.gossip.lan, join: { ...base.gossip.lan.join, addresses } };
    const gossip = { ...base.gossip, lan, encryptKey: new Secret(canary) };
    const shown = { LeafCertTTL: '72h', PrivateKeyType: 'rsa', Params: { secret_id_file_path: '/etc/secret' } };
    const caConfig = {
      PrivateKey: canary,
      Token: canary,
      Nested: { secret_id: canary, jwt: canary },
      Address: `https://u:${canary}@v`,
      ...shown,
    };
    const lines: string[] = [];
    const logs = new LogHub({
      level: 'trace',
      json: false,
      writers: [{ write: (line) => lines.push(line), flush: () => undefined }],
      clock: new FakeClock(),
    });
    const registry = createRegistry(new FakeClock());
    api = await startTestApi(
      { logs, logger: logs.logger('agent'), metrics: registry, metricsView: registry },
      { tokens, gossip, connect: { ...base.connect, caConfig }, telemetry: { ...base.telemetry, prometheusRetentionMs: 60_000 } },
    );
    api.server.handlers = { 'Coordinate.Node': () => readReply([]) };
    const paths = ['/v1/agent/self', '/v1/agent/metrics', '/v1/agent/metrics?format=prometheus', '/v1/kv/a', '/v1/nope'];
    for (const path of paths) {
      const response = await api.request(`${path}${path.includes('?') ? '&' : '?'}token=${canary}`, {
        headers: { 'X-Consul-Token': canary },
      });
      expect(await response.text()).not.toContain(canary);
    }
    expect(lines.length).toBeGreaterThan(0);
    expect(lines.join('')).not.toContain(canary);
    const self = (await (await api.request('/v1/agent/self')).json()) as {
      DebugConfig: { ConnectCAConfig: object; RetryJoinLAN: string[] };
    };
    expect(self.DebugConfig.RetryJoinLAN).toEqual(['10.0.0.1', 'provider=aws region=eu secret_access_key=hidden tag_key=a']);
    expect(self.DebugConfig.ConnectCAConfig).toMatchObject({ PrivateKey: 'hidden', ...shown });
  });
});
