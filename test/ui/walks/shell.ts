import { expect, it, onTestFinished } from 'vitest';
import { Tab } from '../support/browser.ts';
import { ADMIN } from '../support/mesh.ts';
import { browser, mesh, tab } from '../support/walk.ts';

const addressOf = ({ page }: Tab) => page.evaluate<string>('location.pathname + location.search');

async function putKeys(...keys: readonly string[]): Promise<void> {
  onTestFinished(async () => void (await mesh.api('DELETE', '/v1/kv/shell/?recurse')));
  for (const key of keys) await mesh.api('PUT', `/v1/kv/shell/${key}`, 'x');
}

it("follows the addresses of Consul's UI, and takes no token from them", async () => {
  await putKeys('create/inner');
  const follow = async (from: string, to: string): Promise<void> => {
    await tab.page.goto(`http://${mesh.agent.address}/ui/${from}`);
    await expect.poll(() => addressOf(tab)).toBe(`/ui/dc1/${to}`);
  };
  await follow('_default/~default/dc1/intentions/default:default:web:default:default:api?token=theirs', 'intentions/edit/api/web');
  await tab.sees('web → api');
  expect(await tab.page.evaluate('JSON.stringify(sessionStorage)')).not.toContain('theirs');

  const { ID } = await mesh.api<{ ID: string }>('POST', '/v1/connect/intentions', {
    SourceName: 'shell-a',
    DestinationName: 'shell-b',
    Action: 'deny',
  });
  onTestFinished(async () => void (await mesh.api('DELETE', '/v1/config/service-intentions/shell-b')));
  await follow(`dc1/intentions/${ID}`, 'intentions/edit/shell-b/shell-a');

  await tab.visit('kv/shell/create');
  expect(await tab.field('Key').inputValue()).toBe('shell/');
  await follow('dc1/kv/shell/create/', 'kv/shell/create/');
  await tab.row('inner').waitFor();
  await tab.visit('kv/shell/?kind=key');
  await tab.sees('No keys match');
  await tab.field('Include all subfolders').check();
  await tab.row('create/inner').waitFor();
  expect(await addressOf(tab)).toBe('/ui/dc1/kv/shell/?kind=key&subfolders=all');
  await tab.visit('acls/tokens?kind=global-management');
  await tab.row(/^Initial Management Token/).waitFor();
  expect(await tab.row(/^Anonymous/).count()).toBe(0);

  await follow('settings', 'settings');
  await tab.sees(/Version \d+\.\d+\.\d+/);
});

it('keeps a search, a filter and an order through Back', async () => {
  await tab.visit('services?status=warning,critical');
  await tab.row(/^sms /).waitFor();
  await tab.fill({ 'Search services': 'search' });
  await tab.button('Service').click();
  await tab.follow('search');
  await tab.sees('search-2');
  await tab.page.goBack();
  expect(await tab.field('Search services').inputValue()).toBe('search');
  await expect.poll(() => tab.main.locator('tbody tr').count()).toBe(1);
  expect(await addressOf(tab)).toBe('/ui/dc1/services?status=warning%2Ccritical&filter=search&sort=Service%3Aasc');
  await tab.fill({ 'Search services': 'api' });
  await tab.button('Show all').click();
  await tab.row(/^api /).waitFor();
});

it('finds a service, a node, a key and a page with one search box', async () => {
  await putKeys('limits/rate.json');
  await tab.visit('events');
  await tab.sees('Events');
  const { keyboard } = tab.page;
  const selected = tab.dialog.getByRole('option', { selected: true });
  const find = async (text: string, first: string): Promise<void> => {
    await tab.dialog.getByRole('combobox').fill(text);
    await tab.sees(/\d+ results?\./, tab.dialog);
    await tab.sees(first, selected);
  };
  const open = async (address: string): Promise<void> => {
    await keyboard.press('Enter');
    await expect.poll(() => addressOf(tab)).toBe(`/ui/dc1/${address}`);
  };
  await keyboard.press('/');
  await find('elastic', 'elasticsearch');
  await tab.check();
  await keyboard.press('ArrowDown');
  await tab.sees('elasticsearch-sidecar-proxy', selected);
  await keyboard.press('ArrowUp');
  await open('services/elasticsearch');
  await keyboard.press('Control+k');
  await find('rate limits', 'shell/limits/rate.json');
  await open('kv/shell/limits/rate.json/edit');
  await keyboard.press('Control+k');
  await find('shop-1', 'shop-1');
  await open('nodes/shop-1');
  await tab.button('Search everything').click();
  await find('certif', 'Certificate authority');
  await keyboard.press('Escape');
  await tab.page.locator('dialog').waitFor({ state: 'detached' });
  expect(await tab.page.evaluate('document.activeElement.ariaLabel')).toBe('Search everything');
});

it('searches a store with very many keys one folder at a time', async () => {
  await putKeys('limits/rate.json');
  await tab.page.route(/\/v1\/kv\/\?keys$/, (route) => route.fulfill({ json: Array.from({ length: 9000 }, () => 'k'.repeat(1000)) }), {
    times: 1,
  });
  await tab.visit('events');
  await tab.button('Search everything').click();
  await tab.dialog.getByRole('combobox').fill('shell/limits/ra');
  await tab.sees('one folder at a time', tab.dialog);
  await tab.dialog.getByRole('option', { name: 'shell/limits/rate.json' }).click();
  await expect.poll(() => addressOf(tab)).toBe('/ui/dc1/kv/shell/limits/rate.json/edit');
});

it('signs a second tab in and out with the first, and stores no secret', async () => {
  const first = await Tab.open(browser, mesh.agent.address);
  const context = first.page.context();
  onTestFinished(() => context.close());
  await first.signIn(ADMIN);
  const second = await context.newPage();
  await second.goto(`http://${mesh.agent.address}/ui/dc1/nodes`);
  await second.getByRole('link', { name: 'shop-1' }).waitFor();
  expect(JSON.stringify([first.urls, second.url(), await context.storageState()])).not.toContain(ADMIN);
  await first.button('Sign out', second).click();
  await first.sees('You are not signed in');
  expect(await first.traces()).not.toContain(ADMIN);
  await first.signIn(ADMIN);
  await first.button('Sign out', second).waitFor();
});

it('fits a phone, in the dark', async () => {
  const phone = await Tab.open(browser, mesh.agent.address, { viewport: { width: 375, height: 740 }, hasTouch: true, colorScheme: 'dark' });
  onTestFinished(() => phone.page.context().close());
  await phone.button('Menu').tap();
  await phone.signIn(ADMIN);
  for (const section of [
    'Overview',
    'Services',
    'Checks',
    'Intentions',
    'Key/Value',
    'Certificate authority',
    'Servers',
    'Access control',
  ]) {
    await phone.menu(section);
    await phone.page.getByRole('navigation', { name: 'Main' }).waitFor({ state: 'hidden' });
    if (section === 'Overview' || section === 'Servers') await phone.check();
    await expect.poll(() => phone.main.locator('[aria-busy]').count()).toBe(0);
    // Neither the page nor a table may need scrolling to the side.
    const overflows = `[...document.querySelectorAll('html, .list')].filter((each) => each.scrollWidth > each.clientWidth).length`;
    expect(await phone.page.evaluate(overflows), section).toBe(0);
    await phone.button('Menu').tap();
  }
  const background = () => phone.page.evaluate('getComputedStyle(document.documentElement).backgroundColor');
  expect(await background()).toBe('rgb(16, 18, 24)');
  await phone.page.getByRole('link', { name: 'Settings' }).tap();
  await phone.field('Theme').selectOption('light');
  await expect.poll(background).toBe('rgb(247, 248, 250)');
  expect(phone.problems).toEqual([]);
});
