import type { Browser, Locator } from 'playwright-core';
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

/** Presses a button, runs the command of its dialog in a shell, and cancels the dialog. @returns the command */
export async function paste(button: string, within: Locator = tab.main): Promise<string> {
  await tab.button(button, within).click();
  const command = await tab.copy('Copy command');
  expect(await shop.paste(command)).toMatchObject({ code: 0 });
  await tab.page.keyboard.press('Escape');
  await tab.dialog.waitFor({ state: 'detached' });
  return command;
}

/** Prints a figure for docs/benchmarks.md. No test asserts a time, because a busy machine would fail it. */
export function report(what: string, ms: number): void {
  process.stdout.write(`figure: ${what}: ${Math.round(ms)} ms\n`);
}
