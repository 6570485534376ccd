import { allowAll, type Authorizer } from '@lictor/mesh/internal';
import { DEFAULT_AUTOPILOT } from '@lictor/protocol/internal';
import { beforeEach, describe, expect, it } from 'vitest';
import { createEndpointHarness, type EndpointHarness } from '../../testing/endpoints.ts';
import { operatorReads, operatorAutopilotWrites } from './operator.ts';

const nothing: Authorizer = { ...allowAll, accessorId: 'x', allows: () => false };
let server: EndpointHarness;

beforeEach(() => {
  server = createEndpointHarness();
});

const get = (authorizer = allowAll) =>
  server.read('Operator.AutopilotGetConfiguration', operatorReads['Operator.AutopilotGetConfiguration'], {}, authorizer).value;
const set = (config: Partial<typeof DEFAULT_AUTOPILOT>, cas?: number, authorizer = allowAll): Promise<boolean> => {
  const request = { config: { ...DEFAULT_AUTOPILOT, ...config }, ...(cas === undefined ? {} : { cas }) };
  return server.call(
    'Operator.AutopilotSetConfiguration',
    operatorAutopilotWrites['Operator.AutopilotSetConfiguration'],
    request,
    authorizer,
  );
};

describe('the autopilot configuration', () => {
  it('is returned as it was set', async () => {
    expect(await set({ MaxTrailingLogs: 9 })).toBe(true);
    expect(get()).toEqual({ ...DEFAULT_AUTOPILOT, MaxTrailingLogs: 9, CreateIndex: 1, ModifyIndex: 1 });
  });

  it('cannot be read before it exists, with Consul’s message', () => {
    expect(get).toThrow('autopilot config not initialized yet');
  });

  it('is not changed when its index differs from `cas`', async () => {
    await set({});
    expect(await set({}, 7)).toBe(false);
    expect(await set({}, 1)).toBe(true);
  });

  it('cannot have negative durations', async () => {
    await expect(set({ LastContactThreshold: -1 })).rejects.toMatchObject({ code: 'invalid-argument' });
    await expect(set({ ServerStabilizationTime: -1 })).rejects.toMatchObject({ code: 'invalid-argument' });
  });

  it('requires operator:read and operator:write', async () => {
    expect(() => get(nothing)).toThrow("lacks permission 'operator:read'");
    await expect(set({}, undefined, nothing)).rejects.toThrow("lacks permission 'operator:write'");
  });
});
