import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { proxyStatus } from '../observe/status.ts';
import { Callee, denyWeb, fromWeb, probe } from '../testing/callee.ts';

describe('a sidecar in audit mode', () => {
  it('allows denied requests, and reports them in its log, access log, metrics and status', async () => {
    const callee = await Callee.start({ Audit: 'mesh', Intentions: denyWeb({ PathPrefix: '/admin' }) });
    for (const path of ['/admin', '/shop', '/x/../admin']) expect(await callee.call(path)).toMatchObject({ status: 200 });
    expect(await callee.call('/admin%2fx')).toMatchObject({ status: 400 });
    const audit: unknown = expect.stringContaining('permission 1: DENY');
    expect(callee.accessRecords.map((record) => record.audit)).toEqual([audit, undefined, audit, undefined]);
    expect(callee.log.lines.filter(({ message }) => message === 'call passed by audit mode')).toHaveLength(1);
    const { context } = callee.runtime;
    expect(context.telemetry.metrics().find(({ name }) => name === 'lictor_proxy_audited_calls_total')).toMatchObject({
      samples: [{ value: 2 }],
    });
    expect(proxyStatus(context, 0).Audit).toEqual({ Warnings: [expect.stringContaining('the mesh is in audit mode')], Calls: 2 });
  });

  it('ends a request in progress when the denial is enforced', async () => {
    const callee = await Callee.start({ Intentions: fromWeb({ Action: 'deny', Audit: true }) });
    callee.respond = (_, response) => void response.write('begun');
    const response = await callee.open('/');
    expect(response.statusCode).toBe(200);
    callee.set({ Intentions: fromWeb({ Action: 'deny' }) });
    await expect(text(response)).rejects.toThrow('aborted');
  });

  it('closes a TCP connection when audit mode ends', async () => {
    const callee = await Callee.start({ Protocol: 'tcp', DefaultAllow: false });
    const { Inbound } = callee.runtime.context.snapshot!;
    callee.set({ Audit: 'destination' });
    const socket = await callee.connect();
    expect(await probe(socket)).toContain('200 OK');
    const closed = once(socket, 'close').catch(() => undefined);
    callee.update({ Inbound });
    await callee.clock.advance(100);
    await closed;
    await expect
      .poll(() => callee.accessRecords)
      .toMatchObject([{ outcome: 'revoked', audit: expect.stringContaining('would be denied') }]);
  });
});
