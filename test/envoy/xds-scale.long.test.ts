import { expect, it } from 'vitest';
import { measureXds } from './support/xds-scale.ts';

it.runIf(process.platform === 'linux')(
  'sends a changed endpoint to each of many proxies in one response',
  { timeout: 120_000 },
  async () => {
    const steps = await measureXds({ proxies: 40, rate: 250, changes: 2, idleMs: 0, settleMs: 0, hasAcls: true });
    expect(steps.filter(({ name }) => name === 'endpoint changed').map(({ responses }) => responses)).toEqual([40, 40]);
  },
);
