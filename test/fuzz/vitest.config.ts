import { join } from 'node:path';
import { defineConfig, mergeConfig } from 'vitest/config';
import usual from '../../vitest.config.ts';

/** The configuration of `npm run fuzz`, in which tests have no time limit. */
export default mergeConfig(usual, defineConfig({ root: join(import.meta.dirname, '../..'), test: { testTimeout: 0 } }));
