import { describe, expect, it } from 'vitest';
import { formatBytes } from './inspect.ts';

describe('snapshot inspect', () => {
  it('shows sizes as Consul does', () => {
    expect([0, 12, 848, 1024, 2236, 7081, 5 * 1024 ** 3].map(formatBytes)).toEqual(['0', '12B', '848B', '1KB', '2.2KB', '6.9KB', '5GB']);
  });
});
