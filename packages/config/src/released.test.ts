import { describe, expect, it } from 'vitest';
import { completeConfig, overlay, RELEASED_OPTIONS } from './released.ts';
import { loadTexts } from './testing/environment.ts';

describe('the released shapes', () => {
  const loaded = loadTexts({});

  it('get the defaults of the fields that they lack, once', () => {
    const { enableRemoteExec: _exec, usesHostNodeId: _id, cacheFetchRate: _rate, ...common } = loaded;
    const { hasHostMetrics: _host, ...telemetry } = loaded.telemetry;
    const { isReadReplica: _replica, requestLimits: _limits, ...serverSettings } = loaded.serverSettings;
    const released = { ...common, telemetry, serverSettings };
    expect(completeConfig(released)).toEqual(loaded);
    expect(completeConfig(released)).toBe(completeConfig(released));
  });

  it('keep the identity of a complete configuration', () => {
    expect(completeConfig(loaded)).toBe(loaded);
  });

  it('leave out the options that came later', () => {
    expect(RELEASED_OPTIONS.filter(({ key }) => /^(syslog_socket|node_proxy|snapshots\.)/.test(key))).toEqual([]);
  });

  it("keep the methods of a program's class", () => {
    expect(overlay(new Map([['a', 1]]), { added: true }).get('a')).toBe(1);
  });
});
