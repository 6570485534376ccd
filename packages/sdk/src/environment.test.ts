import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { configFromEnvironment, readTokenFile } from './environment.ts';

const folder = mkdtempSync(join(tmpdir(), 'lictor-sdk-'));
afterAll(() => rmSync(folder, { recursive: true }));

describe('the configuration from the environment', () => {
  it('reads every variable', () => {
    const config = configFromEnvironment({
      CONSUL_HTTP_ADDR: 'consul.example:8501',
      CONSUL_HTTP_TOKEN: 'secret',
      CONSUL_HTTP_AUTH: 'user',
      CONSUL_HTTP_SSL: 'true',
      CONSUL_HTTP_SSL_VERIFY: 'false',
      CONSUL_CACERT: '/ca.pem',
      CONSUL_CAPATH: '/cas',
      CONSUL_CLIENT_CERT: '/cert.pem',
      CONSUL_CLIENT_KEY: '/key.pem',
      CONSUL_TLS_SERVER_NAME: 'server.dc1.consul',
      CONSUL_NAMESPACE: 'ns1',
      CONSUL_PARTITION: 'p1',
    });
    expect(config).toEqual({
      address: 'consul.example:8501',
      namespace: 'ns1',
      partition: 'p1',
      ssl: true,
      token: 'secret',
      tokenSource: 'environment',
      basicAuth: 'user:',
      tls: {
        caFile: '/ca.pem',
        caPath: '/cas',
        certFile: '/cert.pem',
        keyFile: '/key.pem',
        serverName: 'server.dc1.consul',
        verify: false,
      },
    });
  });

  it('prefers the token file over the token, unless the file is empty', () => {
    const file = join(folder, 'token');
    writeFileSync(file, ' from-file \n');
    expect(configFromEnvironment({ CONSUL_HTTP_TOKEN_FILE: file, CONSUL_HTTP_TOKEN: 'plain' }).token).toBe('from-file');
    writeFileSync(file, '\n');
    expect(configFromEnvironment({ CONSUL_HTTP_TOKEN_FILE: file, CONSUL_HTTP_TOKEN: 'plain' }).token).toBe('plain');
  });

  it.each([
    [{ CONSUL_HTTP_SSL: 'yes' }, 'CONSUL_HTTP_SSL is "yes": expected true or false'],
    [{ CONSUL_HTTP_SSL_VERIFY: 'no' }, 'CONSUL_HTTP_SSL_VERIFY is "no": expected true or false'],
    [{ CONSUL_HTTP_SSL: ' true' }, 'CONSUL_HTTP_SSL is " true"'],
    [{ CONSUL_HTTP_ADDR: 'a b' }, 'CONSUL_HTTP_ADDR: invalid address "a b"'],
    [{ CONSUL_HTTP_ADDR: 'tcp://127.0.0.1:8500' }, 'CONSUL_HTTP_ADDR: Unknown protocol scheme: tcp'],
    [{ CONSUL_HTTP_TOKEN: 'secret\r' }, 'CONSUL_HTTP_TOKEN holds a line end'],
  ])('is an error with %j, which names the variable and no secret', (environment, message) => {
    expect(() => configFromEnvironment(environment)).toThrow(message);
    expect(() => configFromEnvironment(environment)).not.toThrow('secret');
  });

  it.each(['1', 't', 'TRUE', 'True'])('enables TLS with CONSUL_HTTP_SSL=%s', (text) => {
    expect(configFromEnvironment({ CONSUL_HTTP_SSL: text, CONSUL_HTTP_SSL_VERIFY: 'F' })).toMatchObject({
      ssl: true,
      tls: { verify: false },
    });
  });

  it('is an error that names a missing token file', () => {
    const missing = join(folder, 'none');
    expect(() => readTokenFile(missing)).toThrow(`Error loading token file ${missing} : open ${missing}: no such file or directory`);
  });
});
