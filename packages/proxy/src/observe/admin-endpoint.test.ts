import { once } from 'node:events';
import { connect } from 'node:net';
import { freePort } from '@lictor/base/system';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Harness } from '../testing/harness.ts';
import { logged } from '../testing/logs.ts';
import { isLocal } from './admin-endpoint.ts';

describe('the admin endpoint', () => {
  let harness: Harness;
  let prometheusBindAddr: string;
  const get = async (path: string): Promise<string> => {
    const response = await fetch(`http://${prometheusBindAddr}${path}`);
    return `${response.status} ${await response.text()}`.trim();
  };

  beforeEach(async () => {
    harness = await Harness.create();
    prometheusBindAddr = `127.0.0.1:${await freePort()}`;
  });
  afterEach(() => harness.close());

  it('answers before the proxy knows its service', async () => {
    await harness.start('web', {}, { prometheusBindAddr, source: { kind: 'agent', proxyId: 'unknown' } });
    await expect.poll(() => get('/ready')).toBe('503 starting');
    expect(await get('/status')).toContain('"Identity":null');
    expect(await get('/metrics?x=1')).toBe('200');
    expect(await get('/other')).toMatch(/^404/);
  });

  it('is ready until the proxy drains', async () => {
    await harness.destination('socat', await harness.echo());
    const web = await harness.source('web', 'socat', { prometheusBindAddr, drainTimeoutMs: 60_000 });
    const socket = connect(web.upstreamPort, '127.0.0.1');
    socket.write('hello');
    await once(socket, 'data');
    expect(await get('/ready')).toBe('200 ready');
    const stopped = web.proxy.stop();
    expect(await get('/ready')).toBe('503 draining');
    socket.end();
    await stopped;
  });

  it.each(['web', '127.0.0.1:70000'])('logs the unusable address %s, and the proxy runs', async (address) => {
    const { log } = await harness.sidecar('web', { prometheusBindAddr: address });
    expect(await logged(log, 'admin endpoint failed')).toMatchObject({ level: 'error' });
  });

  it('tells callers on its own machine from others', () => {
    const callers = ['192.0.2.1', '::ffff:127.0.0.1', '192.0.2.127', undefined];
    expect(callers.map((remoteAddress) => isLocal({ remoteAddress, localAddress: '192.0.2.1' }))).toEqual([true, true, false, false]);
  });
});
