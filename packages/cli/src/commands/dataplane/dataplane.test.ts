import { describe, expect, it } from 'vitest';
import { run } from '../../testing/run.ts';

const SIDECAR = 'dataplane -addresses 127.0.0.1 -service-node-name pods -proxy-service-id web';

describe('dataplane', () => {
  it.each([
    ['dataplane', '-addresses is required'],
    ['dataplane -addresses 127.0.0.1', '-proxy-node-name or -proxy-node-id is required'],
    ['dataplane -addresses 127.0.0.1 -mode dns-proxy', '-consul-dns-bind-port is required'],
    [`${SIDECAR} -credential-type login -login-auth-method jwt`, '-login-bearer-token or -login-bearer-token-path is required'],
    ['dataplane -addresses 127.0.0.1 -proxy-node-name pods', '-proxy-id or -proxy-id-path or -proxy-meta is required'],
    [`${SIDECAR} -proxy-meta pod-uid=1`, '-proxy-meta cannot be combined with -proxy-id'],
    [`${SIDECAR} -proxy nginx`, '-proxy must be envoy or builtin'],
    [`${SIDECAR} -probes {}`, '-probe-bind-addr is required'],
    [`${SIDECAR} -ca-certs-pem nothing`, 'ca-certs-pem holds no PEM text'],
    [`${SIDECAR} -credential-type none`, 'must be static or login'],
    [`${SIDECAR} -xds-bind-addr 0.0.0.0`, 'must be a loopback address'],
    [`${SIDECAR} -config-file missing.json`, 'missing.json: cannot be opened'],
    [`${SIDECAR} -ca-certs missing.pem`, 'missing.pem: no such file'],
    [`${SIDECAR} -tls-disabled -envoy-executable-path ./missing`, "Couldn't find envoy binary"],
  ])('refuses "%s" before it connects', async (line, message) => {
    expect(await run(line)).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(message) });
  });

  it('accepts arguments for Envoy without a warning, unless they make a flag ineffective', async () => {
    expect(await run('dataplane -version extra')).toMatchObject({ exitCode: 0, stderr: '' });
    expect(await run('dataplane -tls-disabled false')).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('-tls-disabled=false'),
    });
  });
});
