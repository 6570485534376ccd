import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { HANDOVER_MS, SharedToken } from './shared-token.ts';

class FakeStorage extends Map<string, string> {
  getItem = (key: string): string | null => this.get(key) ?? null;
  setItem = (key: string, value: string): void => void this.set(key, value);
  removeItem = (key: string): void => void this.delete(key);
}

class FakeBrowser {
  readonly storage = new FakeStorage();
  readonly awake = new Set<SharedToken>();
  #ids = 0;

  async open({ ofTab = new FakeStorage(), hasDraft = false } = {}): Promise<SharedToken> {
    const tab: SharedToken = new SharedToken({
      ofTab,
      ofBrowser: this.storage,
      tellOtherTabs: (message) => void Promise.resolve().then(() => this.awake.forEach((other) => other !== tab && other.receive(message))),
      createId: () => String(++this.#ids),
      hasDraft: () => hasDraft,
    });
    this.awake.add(tab);
    await tab.start();
    return tab;
  }

  /** Delivers the events of the storage and all messages, and returns the secrets of the tabs. */
  async settle(): Promise<string[]> {
    for (const tab of this.awake) tab.follow();
    await vi.advanceTimersByTimeAsync(0);
    return [...this.awake].map(({ secret }) => secret.value);
  }
}

let browser: FakeBrowser;
beforeEach(() => {
  vi.useFakeTimers();
  browser = new FakeBrowser();
});
afterEach(() => void vi.useRealTimers());

it('a new tab starts with the secret, which never reaches the lasting storage', async () => {
  (await browser.open()).set('s3cret');
  expect((await browser.open()).secret.value).toBe('s3cret');
  expect([...browser.storage].join()).not.toContain('s3cret');
});

it('signing in reaches the open tabs without a draft, and signing out reaches all', async () => {
  const [first, second] = [await browser.open(), await browser.open(), await browser.open({ hasDraft: true })];
  first.set('s3cret');
  expect(await browser.settle()).toEqual(['s3cret', 's3cret', '']);
  second.set('');
  expect(await browser.settle()).toEqual(['', '', '']);
  expect(browser.storage.size).toBe(0);
});

it('a tab that has missed the sign-out neither keeps its secret nor hands it on', async () => {
  const first = await browser.open();
  first.set('old');
  const ofTab = new FakeStorage();
  browser.awake.delete(await browser.open({ ofTab }));
  first.set('');
  await browser.open({ ofTab });
  expect([await browser.settle(), ofTab.size]).toEqual([['', ''], 0]);
});

it('an offer that was under way during the sign-out is ignored', async () => {
  const tab = await browser.open();
  tab.set('old');
  tab.set('');
  tab.receive({ kind: 'offer', signIn: '1', secret: 'old' });
  expect(tab.secret.value).toBe('');
});

it('a tab starts without a secret when no other answers, and takes a late answer', async () => {
  const first = await browser.open();
  first.set('s3cret');
  browser.awake.delete(first);
  const [second] = await Promise.all([browser.open(), vi.advanceTimersByTimeAsync(HANDOVER_MS)]);
  expect(second.secret.value).toBe('');
  browser.awake.add(first);
  expect(await browser.settle()).toEqual(['s3cret', 's3cret']);
});

it('a tab that an earlier version has signed in stays so', async () => {
  await browser.open({ ofTab: new FakeStorage([['lictor.token', 's3cret']]) });
  await browser.open();
  expect(await browser.settle()).toEqual(['s3cret', 's3cret']);
});
