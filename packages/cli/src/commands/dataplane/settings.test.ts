import { Readable } from 'node:stream';
import { assert, describe, expect, it } from 'vitest';
import { parseFlags } from '../../framework/flags.ts';
import type { Io } from '../../framework/io.ts';
import { run } from '../../testing/run.ts';
import { FILE_LAYOUT } from './config-file.ts';
import { dataplaneFlags } from './flags.ts';
import { readSettings } from './settings.ts';

const FILE = {
  consul: { addresses: 'file', grpcPort: 1, tls: { disabled: true }, credentials: { login: { meta: { Pod_Name: 'a' } } } },
  service: { nodeName: 'file' },
  proxy: { id: 'file' },
  telemetry: { useCentralConfig: false, prometheus: { retentionTime: '2m' } },
};

function settingsOf(env: Io['env'], ...argv: readonly string[]) {
  const parsed = parseFlags(dataplaneFlags, ['-config-file=-', ...argv]);
  assert('values' in parsed);
  const io: Partial<Io> = { env, stdin: Readable.from([Buffer.from(JSON.stringify(FILE))]) };
  return readSettings({ flags: parsed.values, given: parsed.given, io: io as Io });
}

describe('the settings of the dataplane', () => {
  it('come from the file, and keep their defaults otherwise', async () => {
    expect(await settingsOf({})).toMatchObject({
      'grpc-port': 1,
      'tls-disabled': true,
      'proxy-node-name': 'file',
      'telemetry-use-central-config': false,
      'telemetry-prom-retention-time': 120_000,
      'telemetry-prom-merge-port': 20_100,
    });
  });

  it('prefer flags to variables, and those to the file, under either name', async () => {
    const env = {
      DP_CONSUL_ADDRESSES: 'variable',
      DP_CONSUL_GRPC_PORT: '2',
      DP_PROXY_ID: 'variable',
      DP_PROXY_NODE_NAME: 'variable',
      DP_ENVOY_DRAIN_TIME: '7',
      DP_CREDENTIAL_LOGIN_META1: 'zone=b',
    };
    expect(await settingsOf(env, '-grpc-port=8502', '-tls-disabled=false', '-proxy-service-id=flag')).toMatchObject({
      addresses: 'variable',
      'grpc-port': 8502,
      'tls-disabled': false,
      'proxy-id': 'flag',
      'proxy-node-name': 'variable',
      'envoy-drain-time-seconds': 7,
      'login-meta': { Pod_Name: 'a', zone: 'b' },
    });
  });

  it('have one key in the file for each flag', () => {
    const inFile = JSON.stringify(FILE_LAYOUT).match(/(?<=:")[^"]+/g) ?? [];
    expect([...inFile, 'config-file', 'version'].sort()).toEqual(Object.keys(dataplaneFlags).sort());
  });

  it.each([
    ['{"consul": {"grpcPort": true}}', /stdin:1:\d+.*grpcPort/],
    ['{"consul": {"adresses": "a"}}', /unknown key.*adresses/],
    ['{"consul": {"credentials": {"static": "s3cret"}}}', /static/],
    ['{"consul": {"credentials": {"static": {"token": "s3cret}}}}', /stdin:1/],
  ])('name the fault in %s, and show no secret', async (stdin, message) => {
    const { exitCode, stderr } = await run('dataplane -config-file=-', { stdin });
    expect([exitCode, stderr]).toEqual([1, expect.stringMatching(message)]);
    expect(stderr).not.toContain('s3cret');
  });
});
