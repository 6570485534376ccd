import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { requires } from '@lictor/test-kit';
import axe from 'axe-core';
import { type Browser, type BrowserContextOptions, chromium, type Locator, type Page } from 'playwright-core';
import { expect } from 'vitest';
import { ROOT } from '../../support/process.ts';

/** `LICTOR_REWRITE=1` replaces the pictures of the manual. */
const IS_REWRITING = process.env['LICTOR_REWRITE'] === '1';
/** The headless shell has no window to draw, and so needs much less processor time. */
const BROWSERS = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome'];
const WAIT_MS = 60_000;

export function findChromium(): string | undefined {
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  const candidates = BROWSERS.flatMap((name) => folders.map((folder) => join(folder, name)));
  const path = process.env['LICTOR_CHROMIUM'] ?? candidates.find(existsSync);
  requires('Chromium (.ci/install-packages, or LICTOR_CHROMIUM)', path !== undefined);
  return path;
}

/** No name resolves, so the browser's own traffic stays on this machine. */
export function launch(): Promise<Browser> {
  const args = ['--disable-gpu', '--disable-quic', '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*'];
  return chromium.launch({ executablePath: findChromium()!, args });
}

/** A user's tab. It finds everything by role and name, as a screen reader does. */
export class Tab {
  readonly page: Page;
  /** Errors on the console, which include violations of the content security policy, and requests to other hosts. */
  readonly problems: string[] = [];
  readonly urls: string[] = [];
  readonly #origin: string;

  private constructor(page: Page, origin: string) {
    this.page = page;
    this.#origin = origin;
    page.setDefaultTimeout(WAIT_MS);
    page.on('console', (message) => message.type() === 'error' && this.problems.push(`${message.text()} ${message.location().url}`));
    page.on('pageerror', (error) => this.problems.push(error.stack ?? error.message));
    page.on('request', (request) => {
      this.urls.push(request.url());
      if (new URL(request.url()).origin !== origin) this.problems.push(`request to ${request.url()}`);
    });
  }

  static async open(browser: Browser, address: string, options: BrowserContextOptions = {}): Promise<Tab> {
    const context = await browser.newContext({
      viewport: { width: 1360, height: 860 },
      permissions: ['clipboard-read', 'clipboard-write'],
      ...options,
    });
    const tab = new Tab(await context.newPage(), `http://${address}`);
    await tab.page.goto(`http://${address}/`);
    return tab;
  }

  get main(): Locator {
    return this.page.getByRole('main');
  }

  get dialog(): Locator {
    return this.page.getByRole('dialog');
  }

  async visit(path: string): Promise<void> {
    await this.page.goto(`${this.#origin}/ui/dc1/${path}`);
  }

  async signIn(secret: string): Promise<void> {
    await this.button('Sign in').click();
    await this.fill({ 'Secret ID of your token': secret });
    await this.page.keyboard.press('Enter');
    await this.button('Sign out').waitFor();
  }

  async menu(name: string): Promise<void> {
    await this.page.getByRole('navigation', { name: 'Main' }).getByRole('link', { name }).click();
  }

  async follow(name: string): Promise<void> {
    await this.main.getByRole('link', { name, exact: true }).first().click();
  }

  button(name: string | RegExp, within: Locator | Page = this.page): Locator {
    return within.getByRole('button', { name, exact: true });
  }

  field(label: string): Locator {
    return this.page.getByLabel(label, { exact: true });
  }

  row(name: string | RegExp): Locator {
    return this.main.getByRole('row', { name }).first();
  }

  async fill(values: Readonly<Record<string, string>>): Promise<void> {
    for (const [label, value] of Object.entries(values)) await this.field(label).last().fill(value);
  }

  /** Adds an item to a picker with the keyboard. */
  async pick(label: string, name: string): Promise<void> {
    await this.field(label).fill(name);
    const active = this.page.getByRole('listbox').getByRole('option', { selected: true });
    await expect.poll(async () => (await active.allInnerTexts()).map((text) => text.split(' ')[0])).toEqual([name]);
    await this.page.keyboard.press('Enter');
    await this.button(`Remove ${name}`).waitFor();
  }

  /** Waits until the page shows the text. */
  async sees(text: string | RegExp, within = this.main): Promise<void> {
    await expect.poll(async () => (await within.innerText()).replaceAll(/\s+/g, ' ')).toMatch(text);
  }

  async confirm(verb: string): Promise<void> {
    await this.button(verb, this.dialog).click();
    await expect.poll(() => this.dialog.allInnerTexts()).toEqual([]);
  }

  /** Presses a button and confirms its dialog. */
  async act(name: string, verb = name, within = this.main): Promise<void> {
    await this.button(name, within).click();
    await this.confirm(verb);
  }

  /** Confirms a dialog whose change fails, and closes it. */
  async isRefused(verb: string, reason: string | RegExp): Promise<void> {
    await this.button(verb, this.dialog).click();
    await expect.poll(async () => (await this.dialog.allInnerTexts()).join()).toMatch(reason);
    await this.button('Cancel', this.dialog).click();
  }

  /** Answers every watched path as an agent does during an election, and then lets the page reconnect. */
  async loseLeader(): Promise<void> {
    const stream = /\/api\/events\?/;
    const reconnect = () => this.page.evaluate(`document.dispatchEvent(new Event('visibilitychange'))`);
    await this.page.route(stream, (route) => {
      const paths = new URL(route.request().url()).searchParams.getAll('watch');
      const events = paths.map((Path) => `data: ${JSON.stringify({ Path, Status: 500, Filtered: false, Body: 'No cluster leader' })}\n\n`);
      return route.fulfill({ contentType: 'text/event-stream', body: events.join('') });
    });
    await reconnect();
    await this.sees('The agent has closed the connection');
    await this.page.unroute(stream);
    await reconnect();
    await expect.poll(() => this.main.getByRole('alert').allInnerTexts()).toEqual([]);
  }

  /** Does something that makes the browser ask a question, and answers it. */
  async answer(reply: 'yes' | 'no', cause: () => Promise<unknown>): Promise<void> {
    const asked = this.page.waitForEvent('dialog');
    await Promise.all([asked.then((question) => (reply === 'yes' ? question.accept() : question.dismiss())), cause()]);
  }

  async copy(name: string): Promise<string> {
    await this.button(name).click();
    await this.button('Copied').waitFor();
    return this.page.evaluate('navigator.clipboard.readText()');
  }

  /** Collects the places where a secret must not be: the requested addresses, the page's markup, cookies and storage. */
  async traces(): Promise<string> {
    const session = await this.page.evaluate('JSON.stringify(sessionStorage)');
    return JSON.stringify([this.urls, await this.page.content(), await this.page.context().storageState(), session]);
  }

  /** Runs all default rules of axe on the loaded page, and checks that it fits the width of the window. */
  async check(): Promise<void> {
    await this.page.locator('h1').waitFor();
    await expect.poll(() => this.page.locator('[aria-busy]').allInnerTexts()).toEqual([]);
    if (await this.page.evaluate('window.axe === undefined')) await this.page.evaluate(axe.source);
    const violations = await this.page.evaluate<axe.Result[]>(`axe.run({ resultTypes: ['violations'] }).then((all) => all.violations)`);
    expect
      .soft(
        violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html} ${node.failureSummary}`)),
        this.page.url(),
      )
      .toEqual([]);
    expect
      .soft(await this.page.evaluate('document.documentElement.scrollWidth - document.documentElement.clientWidth'), this.page.url())
      .toBe(0);
  }

  async picture(name: string): Promise<void> {
    await this.check();
    await this.page.evaluate('scrollTo(0, 0)');
    if (IS_REWRITING) await this.page.screenshot({ path: join(ROOT, `docs/images/${name}.png`), caret: 'initial' });
  }
}
