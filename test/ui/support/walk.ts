import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import { launch, Tab } from './browser.ts';
import { ADMIN, Mesh } from './mesh.ts';

export let mesh: Mesh;
export let browser: Browser;
export let tab: Tab;

/** Gives the walks the running mesh and a tab that is signed in. A test fails when the tab has met a problem. */
export function setUpWalk(): void {
  beforeAll(async () => {
    [mesh, browser] = await Promise.all([Mesh.create(), launch()]);
    await mesh.start();
    tab = await Tab.open(browser, mesh.agent.address);
    await tab.signIn(ADMIN);
  }, 300_000);
  afterEach(() => expect(tab.problems.splice(0)).toEqual([]));
  afterAll(() => Promise.all([browser.close(), mesh.stop()]));
}
