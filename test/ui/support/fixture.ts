import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import { launch, Tab } from './browser.ts';
import { ADMIN, Shop } from './shop.ts';

export let shop: Shop;
export let browser: Browser;
export let tab: Tab;

/** Gives a suite a cluster and a tab that is signed in. A test fails when the tab has met a problem. */
export function setUpUi(): void {
  beforeAll(async () => {
    [shop, browser] = await Promise.all([Shop.create(), launch()]);
    await shop.start();
    tab = await Tab.open(browser, shop.agent.httpAddress);
    await tab.signIn(ADMIN);
  });
  afterEach(() => expect(tab.problems.splice(0)).toEqual([]));
  afterAll(() => Promise.all([browser.close(), shop.stop()]));
}

/** Prints a figure for docs/benchmarks.md. No test asserts a time, because a busy machine would fail it. */
export function report(what: string, ms: number): void {
  process.stdout.write(`figure: ${what}: ${Math.round(ms)} ms\n`);
}
