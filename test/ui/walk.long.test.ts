// Chromium walks through the UI's tasks on a mesh of 46 services with real calls. The walks share the mesh, because it is dear to start.
import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { describe } from 'vitest';
import { findChromium } from './support/browser.ts';
import { setUpWalk } from './support/walk.ts';

describe.skipIf(findChromium() === undefined)('a walk through', () => {
  setUpWalk();
  for (const file of globSync(`${import.meta.dirname}/walks/*.ts`).sort()) describe(basename(file, '.ts'), () => import(file));
});
