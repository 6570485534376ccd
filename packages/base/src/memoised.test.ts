import { describe, expect, it, vi } from 'vitest';
import { lazyValue } from './memoised.ts';

describe('lazyValue', () => {
  it('creates its value at the first call, and only then', () => {
    const create = vi.fn(() => ({}));
    const value = lazyValue(create);
    expect(create).not.toHaveBeenCalled();
    expect(value()).toBe(value());
    expect(create).toHaveBeenCalledOnce();
  });
});
