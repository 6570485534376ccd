import type { Locator } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { Tab } from '../support/browser.ts';
import { ADMIN } from '../support/mesh.ts';
import { UPSTREAMS } from '../support/plan.ts';
import { browser, mesh, tab } from '../support/walk.ts';

interface Place {
  readonly x: number;
  readonly y: number;
  /** The height of the name's letters on the screen. */
  readonly fontPx: number;
  readonly isInView: boolean;
  readonly isCut: boolean;
}

/** Measures all services at one instant, relative to the frame. */
const PLACES = `Object.fromEntries([...document.querySelectorAll('[data-node]')].map((node) => {
  const [box, frame, name] = [node.getBoundingClientRect(), node.closest('[role=group]').getBoundingClientRect(), node.querySelector('span')];
  return [node.dataset.node, {
    x: Math.round(box.x - frame.x),
    y: Math.round(box.y - frame.y),
    fontPx: Math.round((10 * parseFloat(getComputedStyle(name).fontSize) * box.width) / node.offsetWidth) / 10,
    isInView: box.left >= frame.left && box.right <= frame.right && box.top >= frame.top && box.bottom <= Math.min(frame.bottom, innerHeight),
    isCut: name.scrollHeight > name.clientHeight + 2,
  }];
}))`;

const drawing = (of = tab): Locator => of.main.getByRole('group', { name: 'Topology', exact: true });
const node = (name: string, of = tab): Locator => of.button(new RegExp(`^${name}: `), drawing(of));
const edge = (name: RegExp): Locator => tab.button(name, drawing());
const panel = (name: string, of = tab): Locator => of.main.getByRole('region', { name, exact: true });
const places = (of = tab) => of.page.evaluate<Record<string, Place>>(PLACES);
const placeOf = async (name: string, of = tab): Promise<Place> => (await places(of))[name]!;
const drawn = async (of = tab): Promise<string[]> => Object.keys(await places(of)).sort();
const parameter = (name: string, of = tab) => new URL(of.page.url()).searchParams.get(name);

/** The period is long, so that no edge of another walk drops out of it between two measurements. */
async function open(query = ''): Promise<void> {
  await tab.visit(`topology?period=1h&${query}`);
  await drawing().locator('[data-node]').first().waitFor();
}

it('opens with the whole mesh in view and legible, and says what is wrong', async () => {
  await open();
  // The tab may remember services of other walks.
  await tab.button('Arrange again').click();
  expect(await drawn()).toEqual(expect.arrayContaining(Object.keys(UPSTREAMS)));
  const flawed = async () => Object.entries(await places()).filter(([, { isInView, isCut, fontPx }]) => !isInView || isCut || fontPx < 11);
  await expect.poll(flawed).toEqual([]);
  for (const name of [
    /^api to recommendations: [\d.]+ % errors$/,
    /^support to billing: [\d.]+ % denied$/,
    /^reports to postgres: [\d.]+ % denied$/,
    /^admin to vault: no calls denied$/,
    /^admin to ledger: no calls allowed$/,
    /^search: critical/,
    /^sms: warning/,
  ])
    await edge(name).waitFor({ state: 'attached' });
  await tab.sees(/→ \S+ failing .* reports → postgres denied .* admin → vault no calls, denied .* → \S+ healthy /);
  await tab.picture('topology');
});

it('holds still while figures change, when a service appears, and through a reload', async () => {
  await open();
  const before = await places();
  for (let change = 0; change < 2; change++) {
    const figures = await tab.main.getByRole('table').innerText();
    await expect.poll(() => tab.main.getByRole('table').innerText()).not.toBe(figures);
    expect(await places()).toMatchObject(before);
  }
  const Proxy = { DestinationServiceName: 'newcomer', Upstreams: [{ DestinationName: 'api', LocalBindPort: 1 }] };
  const Service = { Kind: 'connect-proxy', Service: 'newcomer-proxy', Port: 1, Proxy };
  await mesh.api('PUT', '/v1/catalog/register', { Node: 'topology-walk', Address: '127.0.0.1', Service });
  onTestFinished(async () => void (await mesh.api('PUT', '/v1/catalog/deregister', { Node: 'topology-walk' })));
  await edge(/^newcomer to api: no calls denied$/).waitFor({ state: 'attached' });
  expect(await places()).toMatchObject(before);
  await tab.button('Show all').click();
  const grown = await places();
  await tab.page.reload();
  await expect.poll(() => places()).toEqual(grown);
});

it('pans, zooms, searches, focuses and hides by mouse, and keeps it all in the address', async () => {
  await open();
  const { mouse } = tab.page;
  const start = await placeOf('api');
  await mouse.move(700, 400);
  await mouse.down();
  await mouse.move(760, 440, { steps: 3 });
  await mouse.up();
  await expect.poll(() => placeOf('api')).toMatchObject({ x: start.x + 60, y: start.y + 40 });
  // On a slow machine the address first gets a view from the middle of the gesture.
  const offset = await drawing()
    .locator('.panned')
    .evaluate((panned) => panned.style.translate);
  await expect.poll(() => parameter('view')).toMatch(new RegExp(`^${offset.replaceAll(/px ?/g, '_')}`));
  await tab.page.reload();
  await expect.poll(() => placeOf('api')).toMatchObject({ x: start.x + 60, y: start.y + 40 });
  await mouse.move(700, 400);
  await mouse.wheel(0, -300);
  await expect.poll(async () => (await placeOf('api')).fontPx).toBeGreaterThan(start.fontPx);
  await tab.button('Show all').click();
  await expect.poll(() => placeOf('api')).toEqual(start);

  await tab.fill({ 'Find a service': 'checko' });
  await tab.sees('1 found');
  await node('checkout').click();
  await tab.button('Focus', panel('checkout')).click();
  await expect.poll(() => drawn()).toEqual(['api', 'checkout', 'orders', 'payments', 'shipping', 'tax']);
  await tab.field('Distance').selectOption('2 hops');
  await node('fraud').click();
  await tab.button('Hide', panel('fraud')).click();
  await expect.poll(() => drawn()).not.toContain('fraud');
  expect(['focus', 'hops', 'hide'].map((name) => parameter(name))).toEqual(['checkout', '2', 'fraud']);
  await tab.sees(/\d+ of \d+ services · \d+ of \d+ edges/);
  await tab.button('fraud is hidden: show it').click();
  await tab.button('Focus on checkout: show the whole mesh').click();
  await expect.poll(() => placeOf('api')).toEqual(start);
});

it('does the same by keyboard', async () => {
  await open();
  const { keyboard } = tab.page;
  const start = await placeOf('api');
  await drawing().press('ArrowRight');
  await expect.poll(async () => (await placeOf('api')).x).toBe(start.x - 80);
  await keyboard.press('+');
  await expect.poll(async () => (await placeOf('api')).fontPx).toBeGreaterThan(start.fontPx);
  await keyboard.press('0');
  await expect.poll(() => placeOf('api')).toEqual(start);

  await tab.field('Find a service').pressSequentially('tax');
  await tab.sees('1 found');
  await keyboard.press('Enter');
  await panel('tax').and(tab.page.locator(':focus')).waitFor();
  await keyboard.press('Escape');
  await panel('tax').waitFor({ state: 'detached' });
  await keyboard.press('Tab');
  await node('tax').and(tab.page.locator(':focus')).waitFor();
  await keyboard.press('f');
  await expect.poll(() => drawn()).toEqual(['checkout', 'tax']);
  for (const key of ['Tab', 'ArrowLeft', 'h']) await keyboard.press(key);
  await expect.poll(() => drawn()).toEqual(['tax']);
});

it('does the same by touch on a phone', async () => {
  const phone = await Tab.open(browser, mesh.agent.address, { viewport: { width: 390, height: 800 }, hasTouch: true, colorScheme: 'dark' });
  onTestFinished(() => phone.page.context().close());
  await phone.button('Menu').tap();
  await phone.signIn(ADMIN);
  await phone.visit('topology');
  await node('api', phone).waitFor();
  const start = await placeOf('api', phone);
  expect(Object.values(await places(phone)).filter(({ isInView }) => !isInView).length).toBeLessThan(3);
  const frame = (await drawing(phone).boundingBox())!;
  const session = await phone.page.context().newCDPSession(phone.page);
  /** Each step has the horizontal positions of the fingers. */
  const touch = async (...steps: readonly number[][]): Promise<void> => {
    for (const [at, fingers] of steps.entries()) {
      const touchPoints = fingers.map((x, id) => ({ x, y: frame.y + frame.height / 2, id }));
      await session.send('Input.dispatchTouchEvent', { type: at === 0 ? 'touchStart' : 'touchMove', touchPoints });
    }
    await session.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
  };
  await touch([100], [140], [180]);
  await expect.poll(async () => (await placeOf('api', phone)).x).toBeGreaterThan(start.x + 30);
  await touch([170, 220], [130, 260], [90, 300]);
  await expect.poll(async () => (await placeOf('api', phone)).fontPx).toBeGreaterThan(1.5 * start.fontPx);

  await phone.fill({ 'Find a service': 'shipping' });
  await expect.poll(() => placeOf('shipping', phone)).toMatchObject({ isInView: true });
  await node('shipping', phone).tap();
  await phone.button('Focus', panel('shipping', phone)).tap();
  await node('carriers', phone).tap();
  await phone.check();
  await phone.button('Hide', panel('carriers', phone)).tap();
  await expect.poll(() => drawn(phone)).toEqual(['checkout', 'inventory', 'shipping']);
  expect(phone.problems).toEqual([]);
});

it('brings the edge of a row into view, with charts and a link to its requests beside the drawing', async () => {
  await open('view=-5000_-5000_1');
  await tab.button('api → recommendations').click();
  await expect.poll(() => places()).toMatchObject({ api: { isInView: true }, recommendations: { isInView: true } });
  expect(parameter('edge')).toBe('api/recommendations');
  const figures = panel('api → recommendations');
  expect(await figures.getByRole('link', { name: 'Tap' }).getAttribute('href')).toBe('/ui/dc1/services/recommendations/tap?source=api');
  await open('edge=api/recommendations');
  await tab.sees(/Requests per \w+ 0 .* \d\d:\d\d .*Errors 0 % .* \d\d:\d\d/, figures);
  await tab.picture('edge');
});

it('folds services into groups, which a selection opens', async () => {
  const Node = 'topology-walk';
  onTestFinished(async () => void (await mesh.api('PUT', '/v1/catalog/deregister', { Node })));
  for (const name of ['mysql', 'redis'])
    await mesh.api('PUT', '/v1/catalog/register', {
      Node,
      Address: '127.0.0.1',
      Service: { Service: name, Meta: { namespace: 'stores' } },
    });
  await open('group=namespace');
  await node('stores').click();
  await node('redis').waitFor();
  await tab.button('Close stores').click();
  await expect.poll(() => drawn()).not.toContain('redis');
  await tab.fill({ 'Find a service': 'redis' });
  await tab.button('cart → redis').click();
  await edge(/^cart to redis/).waitFor({ state: 'attached' });
  expect(parameter('open')).toBe('stores');
});
