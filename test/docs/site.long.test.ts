import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { freePorts, ROOT, TestProcess } from '../support/process.ts';
import { findChromium, launch, Tab } from '../ui/support/browser.ts';

const BUILD_TIMEOUT_MS = 600_000;

describe.skipIf(findChromium() === undefined)('the site of the manual, below a path', () => {
  let server: TestProcess;
  let browser: Browser;
  let address: string;
  let tab: Tab;

  beforeAll(async () => {
    const [port] = await freePorts(1);
    address = `127.0.0.1:${port}`;
    server = new TestProcess(process.execPath, [join(ROOT, 'scripts/docs.mjs'), '--base=/manual/', '--serve'], {
      env: { PORT: String(port) },
    });
    browser = await launch();
    await server.waitFor(/Local:/, 0, BUILD_TIMEOUT_MS);
  }, BUILD_TIMEOUT_MS);
  beforeEach(async () => {
    tab = await Tab.open(browser, address);
    await tab.page.locator('[data-hydrated]').first().waitFor({ state: 'attached' });
    // An entry of a group that is still sliding open can move away between the press and the release of a click.
    await tab.page.addStyleTag({ content: '* { transition: none !important; }' });
  });
  // The problems include each request to another host.
  afterEach(() => expect(tab.problems).toEqual([]));
  afterAll(() => Promise.all([browser.close(), server.stop('SIGTERM')]));

  it('begins with the README, and shows the other files to which it links', async () => {
    await tab.sees('Lictor is a service mesh');
    await tab.follow('Apache-2.0');
    await tab.sees('Apache License Version 2.0');
  });

  it('has the sections and tables of the index as its navigation', async () => {
    const sidebar = tab.page.getByRole('complementary').first();
    for (const name of ['Reference', 'Agents', 'Configuration']) await sidebar.getByText(name, { exact: true }).click();
    await tab.page.waitForURL('**/manual/docs/reference/config.html');
    await tab.sees(/\{\{ ?GetPrivateIP/);
  });

  it('finds the answer to a whole question', async () => {
    await tab
      .button(/Search/)
      .first()
      .click();
    await tab.page.getByRole('searchbox').fill('Which ports do I need to open in my firewall?');
    await tab.page.getByRole('link', { name: 'Going to production › Ports' }).click();
    await tab.page.waitForURL('**/manual/docs/production.html#ports');
  });

  it('finds a section by words in any order', async () => {
    await tab
      .button(/Search/)
      .first()
      .click();
    await tab.page.getByRole('searchbox').fill('envoy difference routing');
    await tab.page.locator('a[href*="reference/routing"][href$="#differences-from-envoy"]').first().click();
    await tab.main.locator('#differences-from-envoy').waitFor();
  });
});
